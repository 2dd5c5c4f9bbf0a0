-- modules: none
-- slow
-- Small documents have a huge text, or very many levels. Their neighbours are just within the limits.
SET search_path = public, community_core;
CREATE TABLE members (id int PRIMARY KEY, settings jsonb, raw json, numbers numeric[], name text DEFAULT 'Ada');
SELECT audit_tables();
CREATE FUNCTION nested(levels int) RETURNS jsonb RETURN (repeat('[', levels) || repeat(']', levels))::jsonb;
INSERT INTO members (id, settings) VALUES (1, nested(1000)), (2, nested(1001));
SELECT test.equal(new_data -> 'settings', nested(1000)) FROM audit_history('members', '1');
SELECT test.equal(new_data #>> '{settings,sha256}', encode(sha256(nested(1001)::text::bytea), 'hex')), test.equal(new_data ->> 'name', 'Ada')
FROM audit_history('members', '2');
SELECT test.equal(count(*), 0, 'differences from the log') FROM verify_recording('members');

SELECT repeat('1e131071,', 250) || '1' AS huge \gset
INSERT INTO members VALUES (3, ('[' || :'huge' || ']')::jsonb, ('[' || :'huge' || ']')::json, ('{' || :'huge' || '}')::numeric[]);
SELECT test.holds(length(new_data::text) < 500, 'all three values are hashed') FROM public_audit.audit_log WHERE record_id = '3';
INSERT INTO members (id, settings) VALUES (4, ('[' || right(:'huge', 9 * 240 + 1) || ']')::jsonb);
SELECT test.equal(jsonb_array_length(new_data -> 'settings'), 241, 'numbers below the limit') FROM public_audit.audit_log WHERE record_id = '4';

-- modules: none
-- slow
-- Each of 10,000 uuids in one JSON value gets a pseudonym. One pass over the value for each would take many minutes.
CREATE TABLE events (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, user_id uuid, data jsonb);
SELECT community_core.create_audit_log('events', erasable => '{user_id,data}');
SET statement_timeout = '1min';
INSERT INTO events (user_id, data) SELECT md5('0')::uuid, jsonb_agg(md5(n::text)::uuid) FROM generate_series(1, 10000) n;
SELECT community_core.erase_audit_subject(md5('7')::uuid);
SELECT test.equal(count(*), 1, 'pseudonyms') FROM events, jsonb_array_elements_text(data) AS id (value) WHERE value LIKE 'erased %';
SELECT test.equal(count(*), 0, 'faults') FROM community_core.verify_audit('events');

-- modules: none
-- slow
-- Two audited tables have text keys of about 2,700 characters, too long for the index of the log.
-- Their rows are written, looked up and erased.
SET search_path = public, community_core;
SELECT left(string_agg(encode(sha512(n::text::bytea), 'base64'), ''), 2690) AS long FROM generate_series(1, 40) n \gset
CREATE TABLE pages_with_long_addresses (url text PRIMARY KEY, title text);
CREATE TABLE versions (url text, number int, PRIMARY KEY (number, url));
SELECT audit_changes('pages_with_long_addresses', erasable => true), audit_changes('versions');
INSERT INTO pages_with_long_addresses VALUES (:'long', 'first'), (:'long' || 'x', 'other'), ('short', 'short');
UPDATE pages_with_long_addresses SET title = 'second' WHERE url = :'long';
UPDATE pages_with_long_addresses SET url = :'long' || 'y' WHERE url = :'long';
INSERT INTO versions VALUES (left(:'long', 2680), 1);

SELECT test.equal(record_id, 'sha256:' || encode(sha256(convert_to(:'long', 'UTF8')), 'hex')) FROM audit_log WHERE id = 1;
SELECT test.equal(record_id, 'short') FROM audit_log WHERE id = 3;
SELECT test.equal(string_agg(operation, ' '), 'INSERT UPDATE UPDATE') FROM audit_history('pages_with_long_addresses', :'long');
SELECT test.equal(count(*), 1, 'entries for the composite key') FROM audit_history('versions', json_build_array(1, left(:'long', 2680))::text);
SELECT test.equal((erased, kept)::text, '(3,0)', 'entries erased and kept') FROM erase_audit_record('pages_with_long_addresses', :'long');
SELECT test.equal(audit_row_at('pages_with_long_addresses', :'long' || 'x', now()) ->> 'title', 'other');

-- A column without an index takes the whole key.
CREATE TABLE log (id serial PRIMARY KEY, record_id text, new_data jsonb);
SELECT create_audit_log('log', erasable => '{new_data}'), audit_changes('pages_with_long_addresses', 'log');
UPDATE pages_with_long_addresses SET title = 'third' WHERE title = 'other';
SELECT test.equal(record_id, :'long' || 'x') FROM log;
SELECT test.equal((erased, kept)::text, '(2,0)', 'an entry in each log') FROM erase_audit_record('pages_with_long_addresses', :'long' || 'x');
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;

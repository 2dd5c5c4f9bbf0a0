-- modules: none
-- The partitioned table docs has long texts, and its option "record" is set to 'changes'. The
-- entries of various UPDATEs are inspected, and then those of a table without a key and of a custom
-- log.
SET search_path = public, community_core;
CREATE TABLE docs (id int PRIMARY KEY, n int, body text, tags text[]) PARTITION BY RANGE (id);
CREATE TABLE first_docs PARTITION OF docs DEFAULT;
ALTER TABLE docs ALTER body SET STORAGE EXTERNAL;
SELECT audit_changes('docs'), set_option('docs', 'record', 'changes');
SELECT audit_changes('docs');
SELECT test.equal(value, 'changes', 'a repeated call keeps the option') FROM options('docs');
SELECT test.fails($$SELECT set_option('docs', 'record', 'some')$$, '22023', 'rows or changes');
CREATE FUNCTION latest(entries int DEFAULT 1) RETURNS text LANGUAGE sql RETURN (
    SELECT string_agg(concat(old_data, new_data), ' ' ORDER BY id) FROM (SELECT * FROM audit_log ORDER BY id DESC LIMIT entries) l);
INSERT INTO docs SELECT i, 0, repeat('long', 5000), '{a}' FROM generate_series(1, 2) i;

SELECT reltoastrelid AS toast FROM pg_class WHERE oid = 'first_docs'::regclass \gset
BEGIN;
SELECT pg_stat_get_xact_blocks_fetched(:toast) AS fetched \gset
UPDATE first_docs SET n = 1 WHERE id = 1;
SELECT test.equal(latest(), '{"n": 0, "id": 1}{"n": 1, "id": 1}', 'an entry has the key and what changed');
UPDATE docs SET tags = NULL;
SELECT test.equal(pg_stat_get_xact_blocks_fetched(:toast), :fetched, 'an unchanged text is not read');
COMMIT;
SELECT test.holds(latest(2) LIKE '%{"id": 2, "tags": ["a"]}{"id": 2, "tags": null}%', 'so has each entry of a statement');
UPDATE docs SET n = 5, body = repeat('long', 5000) WHERE id = 2;
SELECT test.equal(latest(), '{"n": 0, "id": 2}{"n": 5, "id": 2}', 'a text that is sent again is no change');
UPDATE docs SET body = repeat('large', 300000) WHERE id = 2;
SELECT test.holds(latest() LIKE '%"length": 1500000%', 'a large value is hashed');
UPDATE docs SET id = 3, body = NULL WHERE id = 1;
SELECT test.holds(latest() LIKE '%{"n": 1, "id": 3, "body": null, "tags": null}', 'a new key begins with a whole row');
SELECT set_option('docs', 'record', NULL);
UPDATE docs SET n = 2 WHERE id = 3;
SELECT test.holds(latest() LIKE '%{"n": 2, "id": 3, "body": null, "tags": null}', 'the default is whole rows');
ALTER TABLE docs DISABLE TRIGGER audit_record_update;
SELECT test.fails($$SELECT set_option('docs', 'record', 'changes')$$, '55000', 'disabled');

CREATE TABLE keyless AS SELECT 1 AS a, 1 AS b;
SELECT audit_changes('keyless'), set_option('keyless', 'record', 'changes');
UPDATE keyless SET a = 2;
SELECT test.equal(latest(), '{"a": 1, "b": 1}{"a": 2, "b": 1}', 'a table without a key keeps whole rows');

CREATE TABLE mapped (id int PRIMARY KEY, a int, b int);
CREATE TABLE diffs (id serial PRIMARY KEY, what text, record_id int, tx xid8, old jsonb, new jsonb);
SELECT create_audit_log('diffs'), audit_changes('mapped', 'diffs',
    '{"what": "operation", "record_id": "key", "tx": "transaction", "old": "old.changed", "new": "new.changed"}');
INSERT INTO mapped VALUES (7, 1, 1);
UPDATE mapped SET a = 2;
SELECT test.equal(concat(old, new), '{"a": 1}{"a": 2}', 'the mappings of changed columns have no key') FROM diffs WHERE id = 2;
SELECT undo_transaction('mapped', '2');
SELECT test.equal(a, 1, 'and an undo reads them') FROM mapped;

CREATE TYPE mood AS ENUM ('calm');
CREATE TABLE kinds AS SELECT -5::int2 AS small, -9000000000 AS big, true AS yes, test.id(10) AS id, 'é"'::varchar(5) AS word,
    '"a"'::jsonb AS scalar, '{"a": [1.50]}'::jsonb AS nested, '[{}]'::json AS raw, 'NaN'::numeric AS nan, 0.1::float8 AS part,
    'calm'::mood, ARRAY[[1], [2]] AS grid, date '2030-01-02' AS day, NULL::text AS nothing;
SELECT audit_changes('kinds');
INSERT INTO kinds TABLE kinds;
SELECT test.equal(latest(), to_jsonb(kinds)::text, 'an image is what to_jsonb makes') FROM kinds LIMIT 1;
SELECT test.equal(count(*), 0, 'the log verifies') FROM verify_audit();

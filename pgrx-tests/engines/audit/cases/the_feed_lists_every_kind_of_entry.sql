-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE pairs (a int, b text, n int, PRIMARY KEY (a, b)) PARTITION BY RANGE (a);
CREATE TABLE pairs_all PARTITION OF pairs DEFAULT;
CREATE TABLE keyless (n int);
CREATE TABLE "Gone" (id text PRIMARY KEY);
SELECT audit_changes('pairs'), audit_changes('keyless'), audit_changes('"Gone"', erasable => true);
INSERT INTO pairs_all VALUES (1, 'x', 5);
INSERT INTO keyless VALUES (7);
INSERT INTO "Gone" VALUES ('a');
SELECT erase_audit_record('"Gone"', 'a');
DROP TABLE "Gone";
TRUNCATE keyless;
ALTER TABLE keyless RENAME TO numbers;
SELECT test.equal(count(*), 2) FROM audit_feed('numbers');
SELECT stop_audit_changes('numbers');
SELECT test.equal(string_agg(concat_ws(' ', table_name, key, operation, changes), E'\n'),
$$public.numbers TRUNCATE
public."Gone" a INSERT
public.numbers INSERT {"n": [null, 7]}
public.pairs [1, "x"] INSERT {"a": [null, 1], "b": [null, "x"], "n": [null, 5]}$$) FROM audit_feed('audit_log');
SELECT test.equal(count(*), 1) FROM audit_feed('audit_log', operation => 'truncate');
SELECT test.equal(count(*), 0) FROM audit_feed('audit_log', transaction_id => 'none');
SELECT test.fails(format('SELECT audit_feed(%s)', arguments), '22023', pattern) FROM (VALUES
    ($$'numbers'$$, 'not recorded'), ($$'audit_log', '1'$$, 'needs a recorded table'), ($$'pairs', '1'$$, 'not a key'),
    ($$'pairs', page_size => 0$$, 'page_size'), ($$'pairs', before => 'today'$$, 'before'),
    ($$'pairs', operation => 'remove'$$, 'DELETE')) AS wrong (arguments, pattern);

-- A page holds a bulk entry whole, and a key finds its part.
INSERT INTO audit_log (table_schema, table_name, operation, old_data, new_data, bulk_record_ids)
VALUES ('public', 'pairs', 'UPDATE', '[{"a": 1, "b": "x", "n": 5}, {"a": 2, "b": "y", "n": 1}]',
        '[{"a": 1, "b": "x", "n": 6}, {"a": 2, "b": "y", "n": 2}]', ARRAY['[1, "x"]', '[2, "y"]']);
SELECT test.equal(string_agg(key || changes, ' '), '[2, "y"]{"n": [1, 2]} [1, "x"]{"n": [5, 6]}') FROM audit_feed('pairs', page_size => 1);
TRUNCATE pairs;
SELECT test.equal(string_agg(operation, ' '), 'TRUNCATE UPDATE INSERT') FROM audit_feed('pairs', '[1,"x"]');
SELECT test.equal(count(*), 0) FROM audit_feed('pairs', '[3,"z"]');

-- A namesake in another schema shortens no page, and a long key comes back whole.
CREATE TABLE words (id text PRIMARY KEY);
CREATE SCHEMA other CREATE TABLE words (id text PRIMARY KEY);
SELECT audit_changes('words'), audit_changes('other.words', 'audit_log');
INSERT INTO words VALUES (repeat('a', 3000));
INSERT INTO other.words SELECT generate_series(1, 600);
SELECT test.equal(min(key), repeat('a', 3000)) FROM audit_feed('words', page_size => 1);
SELECT test.equal(count(*), 1) FROM audit_feed('words', repeat('a', 3000));
SELECT test.equal(count(DISTINCT key), 600) FROM audit_feed('other.words', page_size => NULL);

-- A log with uuids is paged by an index on its time.
CREATE TABLE own (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), at timestamptz DEFAULT now(), old_data jsonb, new_data jsonb);
CREATE TABLE notes (id int PRIMARY KEY);
SELECT create_audit_log('own'), audit_changes('notes', 'own');
INSERT INTO notes VALUES (1), (2), (3);
DELETE FROM notes WHERE id = 2;
SELECT test.fails($$SELECT audit_feed('notes')$$, '55000', 'CREATE INDEX');
CREATE INDEX ON own (at);
WITH RECURSIVE pages AS (
    SELECT * FROM audit_feed('own', page_size => 1)
    UNION ALL SELECT f.* FROM pages p, audit_feed('own', before => p.entry, page_size => 1) f)
SELECT test.equal(string_agg(operation, ' '), 'DELETE INSERT INSERT INSERT'), test.equal(sum(key::int), 8) FROM pages;
SELECT test.equal(string_agg(table_name, ' '), 'public.notes public.notes') FROM audit_feed('notes', '2');
SELECT test.fails($$SELECT audit_feed('own', actor => '7')$$, '22023', 'actor');
SELECT test.fails($$SELECT audit_feed('own', before => test.id(1)::text)$$, '22023', 'before');

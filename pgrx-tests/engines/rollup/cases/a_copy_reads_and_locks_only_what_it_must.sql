-- modules: none
-- slow
-- Thread 1 has 2,000 links. The test counts what small writes read, and then interleaves the writes of two sessions.
\ir ../../../support/race.sql
\set id_type int
\set id_collation ''
\set thread_key 'int REFERENCES threads'
\set at_commit false
\ir ../links.sql
INSERT INTO tags SELECT generate_series(9, 2008);
INSERT INTO taggings SELECT 1, generate_series(9, 2008);
ANALYZE taggings, tags;
CREATE VIEW test.work AS
SELECT sum(pg_stat_get_xact_tuples_returned(oid)) AS rows, sum(pg_stat_get_xact_numscans(oid)) AS scans FROM pg_class WHERE relname LIKE 'taggings%';
BEGIN;
SELECT * FROM test.work \gset
INSERT INTO threads VALUES (9);
INSERT INTO threads VALUES (10), (11);
UPDATE threads SET title = 'Edited' WHERE id = 1;
SELECT test.equal(scans - :scans, 0, 'scans of the links') FROM test.work;
INSERT INTO taggings VALUES (1, 1) RETURNING is_live IS NULL AS shows_default \gset
SELECT test.holds(rows - :rows < 20, format('%s rows were read', rows - :rows)), test.holds(:'shows_default') FROM test.work;
COMMIT;
DELETE FROM taggings WHERE tag_id > 8;

-- A new link and a change of its thread find each other, in both orders.
CALL test.race('INSERT INTO taggings VALUES (2, 1)', 'UPDATE threads SET deleted_at = now() WHERE id = 2');
SELECT test.equal(error, NULL) FROM test.other;
CALL test.race('UPDATE threads SET deleted_at = now() WHERE id = 3', 'INSERT INTO taggings VALUES (3, 1)');
SELECT test.equal(error, NULL), test.equal((SELECT used FROM tags WHERE id = 1), 1, 'the count of tag 1') FROM test.other;

-- REPEATABLE READ fails if it has missed the other write, even if it sees no link at all.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.dblink_exec('other', 'INSERT INTO taggings VALUES (4, 2), (1, 2); UPDATE threads SET deleted_at = now() WHERE id = 5');
SELECT test.fails('UPDATE threads SET deleted_at = now() WHERE id = 4', '40001');
SELECT test.fails('UPDATE threads SET deleted_at = now() WHERE id = 1', '40001');
SELECT test.fails('INSERT INTO taggings VALUES (5, 3)', '40001');
INSERT INTO taggings VALUES (4, 3);
COMMIT;

-- A statement that waits for the first key in lock order holds no other, whichever row comes first.
SELECT min(id) FILTER (WHERE place = 1) AS early, min(id) FILTER (WHERE place = 2) AS late
FROM (SELECT id, rank() OVER (ORDER BY hash_record_extended(ROW(id::bigint), 'threads'::regclass::oid::bigint)) FROM generate_series(6, 7) AS id) AS k (id, place) \gset
CALL test.race(format('INSERT INTO taggings VALUES (%s, 4)', :early), format('INSERT INTO taggings VALUES (%s, 5), (%s, 5)', :late, :early),
               format('INSERT INTO taggings VALUES (%s, 4)', :late));
SELECT test.equal(error, NULL) FROM test.other;

-- Giving an old link another tag changes its primary key, but does not wait for its thread's key.
SELECT test.dblink_exec('other', $$SET lock_timeout = '5s'$$);
BEGIN;
INSERT INTO taggings VALUES (1, 6);
SELECT test.dblink_exec('other', 'UPDATE taggings SET tag_id = 7 WHERE (thread_id, tag_id) = (1, 1)');
COMMIT;
SELECT test.equal(count(*), 0, 'wrong tags') FROM wrong_tags;

-- Thread 8 and label 8 have separate locks.
CREATE TABLE labels (id int PRIMARY KEY, name text);
INSERT INTO labels VALUES (1, 'one'), (8, 'eight');
CREATE TABLE labelings (thread_id int, label_id int, title text, name text, PRIMARY KEY (thread_id, label_id));
CREATE INDEX ON labelings (label_id);
SELECT community_core.create_rollup('labelings', 'title', 'max(title)', 'threads', '{id}', '{thread_id}'),
       community_core.create_rollup('labelings', 'name', 'max(name)', 'labels', '{id}', '{label_id}');
BEGIN;
INSERT INTO labelings VALUES (8, 1);
SELECT test.dblink_exec('other', 'INSERT INTO labelings VALUES (1, 8)');
COMMIT;
SELECT test.equal(string_agg(concat(title, name), ' ' ORDER BY label_id), 'one Editedeight') FROM labelings;

-- modules: none
-- slow
-- Topics have nine rollups over 4,000 replies. The test counts the rows that small writes read, and
-- then lets a second session write while this one holds locks or an older snapshot.
\ir ../../ddl/session.sql
\set at_commit false
\ir ../topics.sql
SELECT community_core.drop_rollup('topic', 'lone');
INSERT INTO reply SELECT n, 1 + n % 2, n, n, n FROM generate_series(1, 4000) n;
VACUUM ANALYZE reply;
CREATE VIEW test.read AS SELECT sum(pg_stat_get_xact_tuples_returned(oid)) AS rows FROM pg_class WHERE relname LIKE 'reply%';
BEGIN;
SELECT rows AS before FROM test.read \gset
INSERT INTO topic VALUES (5);
INSERT INTO reply VALUES (0, 1, 'new', 7, 7);
DELETE FROM reply WHERE id = 4000;
SELECT test.holds(rows - :before < 200, format('%s rows were read', rows - :before)) FROM test.read;
COMMIT;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();

-- Without a foreign key, a new parent waits only for children of its own key. Its update waits for no lock on a child.
\ir ../../ddl/blog.sql
SELECT test.commits('SET lock_timeout = ''2s''');
BEGIN;
DELETE FROM post;
DELETE FROM comment;
SELECT test.commits('INSERT INTO post VALUES (100)');
COMMIT;
BEGIN;
LOCK reply;
SELECT test.commits('UPDATE topic SET title = ''new''; INSERT INTO topic VALUES (6)');
COMMIT;

-- Another transaction's child can leave the parent as it was.
SELECT community_core.drop_rollup('topic', name) FROM test.rollup WHERE name NOT IN ('lone', 'high');
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.commits('INSERT INTO reply VALUES (5000, 2, ''late'', 3999, 1)');
SELECT test.fails('DELETE FROM reply WHERE id = 3999', '40001');
COMMIT;

-- modules: none
-- The session would compile every query. It sets up features, writes, and runs the daily checks.
-- PostgreSQL loads its JIT library at the first compilation, so the backend must not have mapped it.
CREATE TABLE posts (id int PRIMARY KEY, body text, n int NOT NULL DEFAULT 0);
CREATE TABLE comments (id int PRIMARY KEY, post_id int REFERENCES posts);
CREATE FUNCTION has_compiled() RETURNS boolean LANGUAGE sql SET jit = off
AS $$ SELECT pg_read_file('/proc/self/maps') LIKE '%llvmjit%' $$;
\connect
SET jit = on;
-- This is just above the cost of the test's own statements.
SET jit_above_cost = 1;
SELECT community_core.create_rollup('posts', 'n', 'count(*)', 'comments');
SELECT community_core.audit_changes('posts');
INSERT INTO posts VALUES (1, 'a'), (2, 'b');
INSERT INTO comments VALUES (1, NULL), (2, NULL);
CALL community_core.maintain();
SELECT community_core.audit_table_at('posts', now()) LIMIT 1;
SELECT test.holds(NOT has_compiled(), 'nothing was compiled');
SELECT test.equal(current_setting('jit_above_cost'), '1', 'the session keeps its threshold');

SELECT count(*) FROM pg_class WHERE relpages > 0;
SELECT has_compiled() \gset
SELECT test.equal(:'has_compiled', pg_jit_available(), 'the application''s queries are compiled if the server can');

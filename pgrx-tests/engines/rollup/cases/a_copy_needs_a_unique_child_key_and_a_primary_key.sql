-- modules: none
-- slow
-- Rollups with a parent_key that is not unique are created on suitable and unsuitable tables. The tables of an accepted one
-- then go through a backfill, migrations and a dump.
\ir ../../ddl/session.sql
SET search_path = public, community_core;
CREATE TABLE threads (id int CONSTRAINT thread_key PRIMARY KEY, board int, is_open boolean);
INSERT INTO threads SELECT n, n, n % 2 = 0 FROM generate_series(1, 3) AS n;
CREATE FUNCTION attach(columns text, aggregate text DEFAULT 'max(board)', child_key text[] DEFAULT '{id}') RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE TABLE links (thread_id int REFERENCES threads, n int DEFAULT 0, %s)', columns);
    PERFORM create_rollup('links'::text::regclass, 'n', aggregate, 'threads', child_key, '{thread_id}');
END $$;
SELECT test.fails(format('SELECT attach(%L, %L)', 'id int PRIMARY KEY', aggregate), '42830', 'not a unique key')
FROM unnest('{count(*),sum(board),avg(board),count(DISTINCT board)}'::text[]) AS aggregate;
SELECT test.fails($$SELECT attach('id int PRIMARY KEY', child_key => '{board}')$$, '42830', 'not a unique key');
SELECT test.fails(format('SELECT attach(%L)', columns), '42830', 'give public.links a primary key')
FROM unnest(ARRAY['id int UNIQUE', 'id int PRIMARY KEY DEFERRABLE', 'id int, PRIMARY KEY (id, n)']) AS columns;

CREATE TABLE links (id int PRIMARY KEY, thread_id int, n int);
INSERT INTO links SELECT n, nullif(n % 4, 0), 9 FROM generate_series(1, 1600) AS n;
ALTER TABLE links ADD CONSTRAINT reference FOREIGN KEY (thread_id) REFERENCES threads;
SELECT test.fails($$SELECT create_rollup('links', 'n', 'max(board)', 'threads')$$, '42830', 'no matching foreign key');
SELECT test.fails($$SELECT create_rollup('links', 'is_open', 'max(is_open)', 'threads', '{id}', '{thread_id}')$$, '42703', 'ADD COLUMN is_open boolean');

-- The hint ends the warning about the index.
\set call 'SELECT community_core.create_rollup(''links'', ''n'', ''max(board)'', ''threads'', ''{id}'', ''{thread_id}'', validate => false)'
\set said `psql -qXAt -c :'call' 2>&1`
SELECT test.holds(:'said' ~ 'CREATE INDEX CONCURRENTLY ON public.links \(thread_id\)', :'said');
SELECT substring(:'said' FROM 'CREATE INDEX[^\n]*') \gexec
\set said `psql -qXAt -c :'call' 2>&1`
SELECT test.equal(:'said', '');

CREATE VIEW wrong AS SELECT count(*) FROM links l LEFT JOIN threads t ON t.id = thread_id WHERE n IS DISTINCT FROM board;
CALL validate_rollups('links');
SELECT test.equal((TABLE wrong), 0, 'wrong links after the backfill');

-- A new thread can take over the links of a deleted one that had no value.
UPDATE threads SET board = NULL WHERE id = 1;
WITH gone AS (DELETE FROM threads WHERE id = 1 RETURNING id) INSERT INTO threads SELECT id, 50 FROM gone;
SELECT test.equal((TABLE wrong), 0, 'wrong links after a key was reused');

SELECT test.is_refused('ALTER TABLE links DROP CONSTRAINT links_pkey', 'not a unique key');
SELECT test.is_refused('ALTER TABLE threads DROP CONSTRAINT thread_key CASCADE', 'not a unique key');
ALTER TABLE links RENAME id TO number;
ALTER TABLE links ALTER number TYPE bigint;
ALTER TABLE threads RENAME board TO forum;
INSERT INTO links VALUES (2000, 2);
BEGIN;
ALTER TABLE links DROP CONSTRAINT links_pkey, ADD serial_id serial PRIMARY KEY, DROP CONSTRAINT reference;
INSERT INTO links VALUES (2000, 3), (2000, 4);
COMMIT;
INSERT INTO threads VALUES (4, 40);
SELECT test.equal((TABLE wrong), 0, 'wrong links after migrations');

SELECT current_database() || '_restored' AS restored \gset
CREATE DATABASE :restored TEMPLATE template0;
\set said `pg_dump --exclude-schema test | grep -v dblink | psql -qXAt -o /dev/null -d :restored 2>&1`
\set found `psql -qXAt -d :restored -c 'INSERT INTO links VALUES (1, 4); UPDATE threads SET forum = 7 WHERE id = 3; TABLE wrong' 2>&1`
DROP DATABASE :restored;
SELECT test.equal(:'said', ''), test.equal(:'found'::text, '0', 'wrong links after a restore');

TRUNCATE threads;
SELECT test.equal(count(n), 0, 'values without a thread') FROM links;

-- A table can copy from itself, at any depth.
CREATE TABLE comments (id int PRIMARY KEY, parent_id int REFERENCES comments, depth int NOT NULL DEFAULT 0);
CREATE INDEX ON comments (parent_id);
SELECT create_rollup('comments', 'depth', 'max(depth + 1)', 'comments', '{id}', '{parent_id}');
INSERT INTO comments VALUES (1, NULL), (2, 1), (3, 2), (4, 3), (5, 3);
UPDATE comments SET parent_id = 1 WHERE id = 3;
SELECT test.equal(array_agg(depth ORDER BY id), '{0,1,1,2,2}') FROM comments;

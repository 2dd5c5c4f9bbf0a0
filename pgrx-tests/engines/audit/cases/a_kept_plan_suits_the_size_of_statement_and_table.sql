-- modules: none
-- slow
-- A session has cached the plans of a counter while posts had one row, and the table then gains
-- 30,000. Likewise, an audited UPDATE of 300 rows follows two UPDATEs of two rows.
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0) WITH (autovacuum_enabled = off);
CREATE TABLE likes (post_id int REFERENCES posts);
CREATE INDEX ON likes (post_id);
SELECT create_counter('likes', 'post_id', 'posts', 'likes');
INSERT INTO posts VALUES (0);
INSERT INTO likes SELECT 0 FROM generate_series(1, 10);
ANALYZE posts;
PREPARE unlike AS DELETE FROM likes WHERE ctid = (SELECT min(ctid) FROM likes);
EXECUTE unlike;
EXECUTE unlike;
INSERT INTO posts SELECT generate_series(1, 30000);
EXECUTE unlike;
BEGIN;
SELECT pg_stat_get_xact_numscans('posts'::regclass) AS scans \gset
EXECUTE unlike;
SELECT test.equal(pg_stat_get_xact_numscans('posts'::regclass), :scans, 'the grown table is not scanned again');
COMMIT;

-- The default of the log counts how often the INSERT is planned.
CREATE SEQUENCE plans;
CREATE FUNCTION planned() RETURNS bigint LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN nextval('public.plans'); END $$;
CREATE TABLE goods AS SELECT generate_series(1, 300) AS id, 0 AS price;
CREATE TABLE log (id serial PRIMARY KEY, new_data jsonb, plan bigint DEFAULT planned()) WITH (autovacuum_enabled = off);
SELECT create_audit_log('log'), audit_changes('goods', 'log');
UPDATE goods SET price = 1 WHERE id <= 2;
UPDATE goods SET price = 2 WHERE id <= 2;
UPDATE goods SET price = 3;
SELECT test.equal(count(DISTINCT plan), 2, 'many rows get their own plan') FROM log WHERE new_data ->> 'price' > '1';

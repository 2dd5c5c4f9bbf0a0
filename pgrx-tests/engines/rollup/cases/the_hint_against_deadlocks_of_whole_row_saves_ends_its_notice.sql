-- modules: none
-- A rollup is created on a parent table with a unique slug, first without and then with protection.
-- The hint of the resulting notice is run.
CREATE TABLE "Topic" (id int PRIMARY KEY, slug text UNIQUE, replies int NOT NULL DEFAULT 0);
CREATE TABLE "Reply" ("topicId" int REFERENCES "Topic");
CREATE INDEX ON "Reply" ("topicId");
CREATE PROCEDURE attach(protect boolean) LANGUAGE sql
AS $$ SELECT community_core.create_rollup('"Topic"', 'replies', 'count(*)', '"Reply"', protect => protect) $$;
\set told `psql -XqAt -c "SET client_min_messages = notice" -c "CALL attach(false)" 2>&1`
SELECT test.equal(:'told'::text, '');
\set told `psql -XqAt -c "SET client_min_messages = notice" -c "CALL attach(true)" 2>&1`
SELECT test.holds(:'told' ~ '^NOTICE.*can deadlock.*Topic_slug_key', :'told');
SELECT substring(:'told' FROM 'HINT:(.*)') \gexec
\set told `psql -XqAt -c "SET client_min_messages = notice" -c "CALL attach(true)" 2>&1`
SELECT test.equal(:'told'::text, '');

-- modules: none
-- A rollup's trigger has a search path without `public`, so it cannot inline `normal()`.
CREATE TABLE posts (id int PRIMARY KEY, days int DEFAULT 0);
CREATE TABLE visits (post_id int REFERENCES posts, at timestamp, email text, is_human boolean);
CREATE INDEX ON visits (post_id);
INSERT INTO posts VALUES (1);
SELECT community_core.create_rollup('posts', 'days', 'count(DISTINCT at::date) FILTER (WHERE is_human)', 'visits');

CREATE FUNCTION squeeze(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT btrim($1)';
-- From PostgreSQL 17 on, CREATE INDEX has no `public` in its search path either. So the index comes first.
CREATE FUNCTION normal(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(public.squeeze($1))';
CREATE INDEX ON visits (normal(email));
CREATE OR REPLACE FUNCTION normal(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(squeeze($1))';

\connect
INSERT INTO visits VALUES (1, '2020-01-01', 'a', true), (1, '2020-01-02', 'a', true);
\connect
DELETE FROM visits WHERE at = '2020-01-01';
SELECT test.equal(days, 1) FROM posts;

-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, total int NOT NULL DEFAULT 0);
CREATE TABLE comments (post_id int REFERENCES posts, score int);

\set direct `psql -XqAt -c "SELECT community_core.create_rollup('posts', 'total', 'sum(scor)', 'comments')" 2>&1`
SELECT test.holds(:'direct' ~ 'column "scor" does not exist' AND :'direct' !~ 'LINE', :'direct');

CREATE FUNCTION migrate() RETURNS void LANGUAGE plpgsql
AS $$ BEGIN PERFORM community_core.create_rollup('posts', 'total', 'sum(scor)', 'comments'); END $$;
\set nested `psql -XqAt -c "SELECT migrate()" 2>&1`
SELECT test.holds(:'nested' ~ 'column "scor" does not exist' AND :'nested' !~ 'LINE|QUERY', :'nested');

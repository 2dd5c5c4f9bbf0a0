-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, total int NOT NULL DEFAULT 0);
CREATE TABLE comments (post_id int REFERENCES posts, score int);

\set direct `psql -XqAt -c "SELECT community_core.create_rollup('posts', 'total', 'sum(scor)', 'comments')" 2>&1`
SELECT test.holds(:'direct' ~ 'column "scor" does not exist' AND :'direct' !~ 'LINE', :'direct');

CREATE FUNCTION migrate() RETURNS void LANGUAGE plpgsql
AS $$ BEGIN PERFORM community_core.create_rollup('posts', 'total', 'sum(scor)', 'comments'); END $$;
\set nested `psql -XqAt -c "SELECT migrate()" 2>&1`
SELECT test.holds(:'nested' ~ 'column "scor" does not exist' AND :'nested' !~ 'LINE|QUERY', :'nested');

\set unparsed `psql -XqAt -c "SELECT community_core.create_rollup('posts', 'total', 'sum(score +)', 'comments')" 2>&1`
SELECT test.holds(:'unparsed' ~ 'ERROR' AND :'unparsed' !~ 'LINE', :'unparsed');

-- An error in the application's own trigger keeps its position.
SELECT community_core.create_rollup('posts', 'total', 'sum(score)', 'comments');
INSERT INTO posts VALUES (1);
CREATE FUNCTION misspelt() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM totl FROM public.posts; RETURN NULL; END $$;
CREATE TRIGGER misspelt AFTER UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION misspelt();
\set in_trigger `psql -XqAt -c "INSERT INTO comments VALUES (1, 1)" 2>&1`
SELECT test.holds(:'in_trigger' ~ 'LINE 1: SELECT totl' AND :'in_trigger' ~ 'QUERY', :'in_trigger');

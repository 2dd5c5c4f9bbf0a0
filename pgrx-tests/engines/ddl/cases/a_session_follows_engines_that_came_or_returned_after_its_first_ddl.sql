-- modules: none
-- A session caches which objects the extension's triggers refer to. It renames the function in a
-- rollup's filter after another session has created the rollup, and again after a DROP TABLE was
-- rolled back.
CREATE EXTENSION dblink;
CREATE TABLE posts (id integer PRIMARY KEY, likes integer NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id integer REFERENCES posts, weight integer);
CREATE FUNCTION first_name(integer) RETURNS boolean IMMUTABLE RETURN $1 > 0;
ALTER FUNCTION first_name RENAME TO second_name;
SELECT FROM dblink(format('host=%s port=%s user=%s dbname=%s', :'HOST', :'PORT', :'USER', :'DBNAME'), $$
    SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', filter => 'second_name(weight)')$$) AS done (nothing text);
ALTER FUNCTION second_name RENAME TO third_name;
SELECT test.holds(bool_and(definition ~ 'third_name' AND problem IS NULL)) FROM community_core.rollups();

\connect
BEGIN;
SET LOCAL community_core.follow_ddl = off;
DROP TABLE likes CASCADE;
RESET community_core.follow_ddl;
ALTER FUNCTION third_name RENAME TO unseen;
ROLLBACK;
ALTER FUNCTION third_name RENAME TO fourth_name;
INSERT INTO posts VALUES (1);
INSERT INTO likes VALUES (1, 1), (1, 0);
SELECT test.equal(likes, 1, 'likes that pass the filter') FROM posts;

-- modules: none
-- A request has locked a post, as a foreign key check does. That blocks only a call that counts the existing rows.
\ir ../../support/race.sql
CREATE TABLE posts (id int PRIMARY KEY, like_count int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int PRIMARY KEY REFERENCES posts);
SET lock_timeout = '50ms';

SELECT test.dblink_exec('other', 'BEGIN; LOCK posts IN ROW SHARE MODE');
SELECT test.fails($$SELECT community_core.create_rollup('posts', 'like_count', 'count(*)', 'likes')$$,
                  '55P03', 'due to lock timeout Pass validate => false');

RESET lock_timeout;
SET statement_timeout = '1min';
SELECT community_core.create_rollup('posts', 'like_count', 'count(*)', 'likes', validate => false);
SELECT test.equal(count(*), 1, 'pending rollups') FROM community_core.rollups() WHERE NOT validated;

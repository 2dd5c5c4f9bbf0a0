-- modules: none
CREATE TEMP VIEW failure AS SELECT object FROM community_core.status() WHERE check_name = 'maintenance' AND level = 'error';
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int);
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', '{post_id}', protect => false);
INSERT INTO posts VALUES (1);
UPDATE posts SET likes = 7;
CALL community_core.maintain();
SELECT test.equal(count(*), 1) FROM failure;

ALTER TABLE posts RENAME TO articles;
CALL community_core.maintain();
SELECT test.equal(string_agg(object, ', '), $$SELECT * FROM community_core.verify_counters('public.articles')$$) FROM failure;

DROP TABLE likes, articles;
SELECT test.equal(count(*), 0) FROM failure;

-- modules: none
-- A request reads a post FOR UPDATE, and saves it after create_rollup() has begun.
\ir ../../../support/race.sql
CREATE TABLE posts (id int PRIMARY KEY, title text, a int DEFAULT 0, b int DEFAULT 0, c int DEFAULT 0) PARTITION BY LIST (id);
CREATE TABLE posts_1 PARTITION OF posts DEFAULT;
CREATE TABLE likes (post_id int PRIMARY KEY REFERENCES posts);
INSERT INTO posts VALUES (1);
INSERT INTO likes VALUES (1);

CALL test.race('SELECT FROM posts FOR UPDATE', $$SELECT community_core.create_rollup('posts', 'a', 'count(*)', 'likes')$$,
               $$UPDATE posts SET title = 'Tides'$$);
SELECT test.equal(error, NULL), test.equal(a, 1, 'counted likes') FROM test.other, posts;

CALL test.race('SELECT FROM posts_1 FOR UPDATE', $$SELECT community_core.create_counter('likes', 'post_id', 'posts', 'b')$$,
               $$UPDATE posts_1 SET title = 'Waves'$$);
SELECT test.equal(error, NULL), test.equal(b, 1, 'counted likes') FROM test.other, posts;

CALL test.race('SELECT FROM posts FOR UPDATE', $$SELECT community_core.create_rollup('posts', 'c', 'count(*)', 'likes', validate => false)$$,
               $$SELECT test.holds(test.dblink_is_busy('other') = 0, 'a call that does not count does not wait')$$);
SELECT test.equal(error, NULL) FROM test.other;

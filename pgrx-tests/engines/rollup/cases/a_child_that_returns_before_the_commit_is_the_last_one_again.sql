-- modules: none
-- topics.last_post is a rollup that is updated at commit, and also a foreign key with ON DELETE SET
-- NULL. One transaction deletes the last post and inserts it again.
SET search_path = public, community_core;
CREATE TABLE topics (id int PRIMARY KEY, last_post int, posts int NOT NULL DEFAULT 0);
CREATE TABLE posts (id int PRIMARY KEY, topic_id int REFERENCES topics);
CREATE INDEX ON posts (topic_id, id);
ALTER TABLE topics ADD FOREIGN KEY (last_post) REFERENCES posts ON DELETE SET NULL;
SELECT create_rollup('topics', 'last_post', 'max(id)', 'posts', '{topic_id}', at_commit => true),
       create_rollup('topics', 'posts', 'count(*)', 'posts', '{topic_id}', at_commit => true);
INSERT INTO topics VALUES (1);
INSERT INTO posts VALUES (2, 1), (5, 1);
BEGIN;
DELETE FROM posts WHERE id = 5;
INSERT INTO posts VALUES (5, 1);
COMMIT;
SELECT test.equal(ARRAY[last_post, posts], '{5,2}', 'last post and number of posts') FROM topics;
DELETE FROM posts WHERE id = 5;
SELECT test.equal(ARRAY[last_post, posts], '{2,1}', 'last post and number of posts after a deletion') FROM topics;

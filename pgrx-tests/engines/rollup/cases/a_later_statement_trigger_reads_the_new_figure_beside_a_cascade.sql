-- modules: none
-- Topics count posts, and posts count likes. A statement trigger on posts deletes the topics whose
-- count is 0, while single statements write both posts and likes.
SET search_path = public, community_core;
CREATE TABLE topics (id int PRIMARY KEY, posts int NOT NULL DEFAULT 0);
CREATE TABLE posts (id int PRIMARY KEY, topic_id int REFERENCES topics, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int REFERENCES posts ON DELETE CASCADE);
SELECT create_rollup('topics', 'posts', 'count(*)', 'posts'), create_rollup('posts', 'likes', 'count(*)', 'likes');
CREATE FUNCTION tidy() RETURNS trigger LANGUAGE plpgsql SET search_path = public AS $$
BEGIN DELETE FROM topics WHERE posts = 0; RETURN NULL; END $$;
CREATE TRIGGER zz_tidy AFTER INSERT OR DELETE ON posts FOR EACH STATEMENT EXECUTE FUNCTION tidy();
INSERT INTO topics VALUES (1), (2);
WITH post AS (INSERT INTO posts VALUES (1, 1), (2, 2) RETURNING id) INSERT INTO likes TABLE post;
DELETE FROM posts WHERE id = 1;
SELECT test.equal(array_agg(id), '{2}', 'ids of the remaining topics') FROM topics;
SELECT test.equal(count(*), 0, 'wrong counters') FROM verify_counters();

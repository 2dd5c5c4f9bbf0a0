-- modules: none
-- One session writes under REPEATABLE READ. A trigger of the parent writes further child rows, and a distinct count has drifted.
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY, last_id int, authors int NOT NULL DEFAULT 0);
CREATE TABLE comments (id serial PRIMARY KEY, post_id int REFERENCES posts);
CREATE TABLE edits (post_id int REFERENCES posts, author text);
CREATE INDEX ON comments (post_id, id);
CREATE INDEX ON edits (post_id, author);
INSERT INTO posts VALUES (1), (2);
SELECT create_rollup('posts', 'last_id', 'max(id)', 'comments'), create_rollup('posts', 'authors', 'count(DISTINCT author)', 'edits');
CREATE FUNCTION welcome() RETURNS trigger LANGUAGE plpgsql SET search_path = public AS $$
BEGIN
    INSERT INTO comments (post_id) VALUES (NEW.id);
    RETURN NULL;
END $$;
CREATE TRIGGER welcome AFTER UPDATE ON posts FOR EACH ROW WHEN (OLD.last_id IS NULL AND NEW.last_id IS NOT NULL) EXECUTE FUNCTION welcome();
SET session_replication_role = replica;
INSERT INTO edits VALUES (1, 'Ada');
RESET session_replication_role;

SET default_transaction_isolation = 'repeatable read';
INSERT INTO comments (post_id) VALUES (1), (2);
SELECT test.equal(last_id, (SELECT max(id) FROM comments WHERE post_id = posts.id)), test.holds(last_id > 2) FROM posts;
INSERT INTO edits VALUES (1, 'Bob');
SELECT test.equal(actual - stored, 1, 'the drift') FROM verify_counters();

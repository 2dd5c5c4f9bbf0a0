-- modules: none
-- A recount in batches disables sequential scans. That gives a trigger's query on a small table
-- without an index a huge cost, so the JIT compiler would run for each corrected row.
SET jit = on;
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0, is_compiled boolean);
CREATE TABLE likes (post_id int REFERENCES posts);
CREATE INDEX ON likes (post_id);
CREATE FUNCTION note_settings() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.is_compiled := current_setting('jit')::boolean AND NOT current_setting('enable_seqscan')::boolean;
    RETURN NEW;
END $$;
CREATE TRIGGER note_settings BEFORE UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION note_settings();
INSERT INTO posts VALUES (1);
INSERT INTO likes VALUES (1);

SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', validate => false);
CALL community_core.validate_rollups('posts');
SELECT test.equal(likes, 1), test.equal(is_compiled, false) FROM posts;

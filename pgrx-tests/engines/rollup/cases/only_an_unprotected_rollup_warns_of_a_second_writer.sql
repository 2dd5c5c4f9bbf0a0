-- modules: none
-- The application's old trigger still counts, which would double an unprotected count.
CREATE TABLE posts (id int PRIMARY KEY, like_count int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int PRIMARY KEY REFERENCES posts);
CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql
AS 'BEGIN UPDATE public.posts SET like_count = like_count + 1 WHERE id = NEW.post_id; RETURN NULL; END';
CREATE TRIGGER bump AFTER INSERT ON likes FOR EACH ROW EXECUTE FUNCTION bump();

\set said `psql -XAtqc "SELECT community_core.create_rollup('posts', 'like_count', 'count(*)', 'likes')" 2>&1`
SELECT test.holds(:'said' !~ 'WARNING', :'said');
INSERT INTO posts VALUES (1);
INSERT INTO likes VALUES (1);
SELECT test.equal(like_count, 1) FROM posts;

\set said `psql -XAtqc "SELECT community_core.create_rollup('posts', 'like_count', 'count(*)', 'likes', protect => false)" 2>&1`
SELECT test.holds(:'said' ~ 'trigger bump on public.likes seems to write', :'said');

-- modules: none
-- An import inserts posts and their tags. The link table has no primary key, so it is not audited.
\ir ../reverting.sql
CREATE TABLE posts (id int PRIMARY KEY);
CREATE TABLE posts_tags (post_id int REFERENCES posts ON DELETE CASCADE);
SELECT audit_tables();

CALL mistake('0', 'INSERT INTO posts VALUES (1), (2); INSERT INTO posts_tags VALUES (1)');
SELECT test.holds(detail ~ 'unaudited tables.*: public.posts_tags' AND offer = '{partial}', detail) FROM refusal(revert('posts'));
INSERT INTO posts_tags VALUES (2);
SELECT test.holds(detail ~ 'public.posts_tags' AND hint ~ 'unaudited tables', hint) FROM refusal(revert('posts'));
DELETE FROM posts_tags;
SELECT test.equal(lines(revert('posts')), 'posts 1 reverted; posts 2 reverted');

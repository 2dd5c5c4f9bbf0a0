-- modules: forum
-- Member 3 reports a post, a reply and a review of member 1, which are then deleted. Member 2 gives
-- their ids to his own.
SET search_path = forum;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 3) n;
INSERT INTO community_posts (id, author_id, content) VALUES (test.id(9), test.id(3), 'x');
INSERT INTO community_resources (id, title, description, type, category, format, file_url, published_at)
VALUES (test.id(9), 'Guide', 'd', 'guide', 'business', 'PDF', 'https://example.org/f', now());
CREATE TABLE test.texts AS SELECT * FROM (VALUES
    ('post', $$INSERT INTO community_posts (id, content) VALUES (test.id(1), 'x')$$),
    ('reply', $$INSERT INTO community_post_replies (id, post_id, content) VALUES (test.id(1), test.id(9), 'x')$$),
    ('review', $$INSERT INTO resource_ratings (id, resource_id, rating) VALUES (test.id(1), test.id(9), 1)$$)) AS t (kind, statement);
GRANT SELECT ON test.texts TO PUBLIC;
SELECT test.be(1);
SELECT statement FROM test.texts \gexec
SELECT test.be(3);
INSERT INTO reports (target_type, target_id, reason) SELECT kind, test.id(1), 'Rude' FROM test.texts;
SELECT test.be('none');
DELETE FROM community_posts WHERE id = test.id(1);
DELETE FROM community_post_replies;
DELETE FROM resource_ratings;

SELECT test.be(2);
SELECT test.fails(statement, '23505', 'belonged to a deleted row') FROM test.texts;
SELECT test.be(1);
SELECT statement FROM test.texts \gexec
SELECT test.equal(count(*), 1, 'the author may use the id again') FROM resource_ratings;

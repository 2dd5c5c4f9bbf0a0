-- modules: forum
-- Member 1 has 130 threads. Since the last visit, each got a reply, later for a higher number. Then
-- thread 7 got 1,100 replies, and threads 111 to 130 were deleted.
SET search_path = forum;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
INSERT INTO last_visits VALUES (test.id(1), now() - interval '1 day');
INSERT INTO community_posts (id, author_id, content) SELECT test.id(n), test.id(1), n FROM generate_series(1, 130) n;
INSERT INTO community_post_replies (post_id, author_id, content, created_at)
SELECT test.id(n), test.id(2), 'Yes', now() - (200 - n) * interval '1 minute' FROM generate_series(1, 130) n;
INSERT INTO community_post_replies (post_id, author_id, content) SELECT test.id(7), test.id(2), 'Hi' FROM generate_series(1, 1100);
UPDATE community_posts SET deleted_at = now() WHERE id > test.id(110);
SELECT test.be(1);
SELECT test.equal(ARRAY(SELECT content::integer FROM unread_posts(size)), 7 || ARRAY(SELECT generate_series(110, 112 - LEAST(size, 100), -1)))
FROM unnest('{1,2,100,500}'::integer[]) AS size;

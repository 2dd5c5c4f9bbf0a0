-- modules: spaces
-- Ada owns the space, Ben is an author, Cleo becomes a moderator, and Dan is a stranger.
\ir ../staff_site.sql
SELECT test.be(1), set_member_role(test.id(10), test.id(3), 'moderator');
UPDATE posts SET title = 'Edited' WHERE id = test.id(20);
INSERT INTO webhooks (space_id, target_url, secret) VALUES (test.id(10), 'https://hooks.example.org/TOKEN', repeat('s', 32));
CREATE FUNCTION pg_temp.seen() RETURNS text LANGUAGE sql AS $$
    SELECT (SELECT count(*) FROM post_versions) || ' versions, ' || (SELECT count(*) FROM audit_logs l WHERE l::text ~ 'TOKEN') || ' addresses'
$$;
SELECT test.be(n), test.equal(pg_temp.seen(), seen, 'person ' || n)
FROM (VALUES (1, '2 versions, 1 addresses'), (2, '2 versions, 0 addresses'), (3, '2 versions, 0 addresses'), (4, '0 versions, 0 addresses')) AS p (n, seen);
SELECT test.be('anon');
SELECT test.equal(count(*), 0, 'versions of a guest') FROM post_versions;

SELECT test.be('authenticated');
SELECT test.fails($$SELECT donation_totals('profile', test.id(2))$$, '42501');

SELECT test.be(1);
INSERT INTO events (id, space_id, title, start_at, end_at) VALUES (test.id(31), test.id(10), 'Surprise', now() + '8 days', now() + '9 days');
INSERT INTO workshops (id, space_id, title) VALUES (test.id(41), test.id(10), 'Surprise');
SELECT test.fails($$SELECT cancel_event(test.id(31))$$, '23514', 'Delete the draft');
SELECT test.fails($$UPDATE workshops SET status = 'cancelled' WHERE id = test.id(41)$$, '23514', 'Delete the draft');
DELETE FROM events WHERE id = test.id(31);
DELETE FROM workshops WHERE id = test.id(41);
SELECT test.equal(count(*), 0, 'drafts') FROM (SELECT title FROM events UNION ALL SELECT title FROM workshops) AS t WHERE title = 'Surprise';

-- modules: spaces
SET search_path = spaces;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 620) AS n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(1), 'garden', 'Garden', test.id(1));
INSERT INTO tags (id, space_id, name) VALUES (test.id(1), test.id(1), 'frost');
CREATE FUNCTION test.told(about text, number integer) RETURNS text LANGUAGE sql
RETURN (SELECT count(DISTINCT profile_id) || ' people, ' || count(*) || ' rows' FROM notifications
        WHERE channel = 'in_app' AND payload ->> about = test.id(number)::text);

INSERT INTO follows (profile_id, space_id) SELECT test.id(n), test.id(1) FROM generate_series(11, 510) AS n;
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(1), test.id(1), test.id(1), 'Rain');
SELECT test.equal(test.told('post_id', 1), '500 people, 500 rows', 'up to the limit, at once');

INSERT INTO follows (profile_id, space_id) SELECT test.id(n), test.id(1) FROM generate_series(511, 610) AS n;
INSERT INTO follows (profile_id, tag_id) VALUES (test.id(11), test.id(1)), (test.id(611), test.id(1));
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(2), test.id(1), test.id(1), 'Frost');
INSERT INTO post_tags (post_id, tag_id) VALUES (test.id(2), test.id(1));
SELECT test.equal(test.told('post_id', 2), '2 people, 2 rows', 'only the few followers of the tag');
SELECT test.equal((SELECT value FROM community_core.status() WHERE object = 'spaces_private.announcements' AND check_name = 'queue'), 1);

-- Meanwhile one person begins to follow, one blocks the author, and one leaves.
INSERT INTO follows (profile_id, space_id) VALUES (test.id(612), test.id(1));
INSERT INTO blocks (blocker_id, blocked_id) VALUES (test.id(609), test.id(1));
DELETE FROM auth.users WHERE id = test.id(610);

CREATE FUNCTION test.die() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_terminate_backend(pg_backend_pid()); RETURN NEW; END';
CREATE TRIGGER die BEFORE INSERT ON notifications FOR EACH ROW WHEN (NEW.profile_id = test.id(550)) EXECUTE FUNCTION test.die();
\set printed `psql -Xqc 'CALL community_core.maintain()' 2>&1`
SELECT test.holds(:'printed' ~ 'terminating connection', :'printed');
SELECT test.equal(test.told('post_id', 2), '501 people, 501 rows', 'the first batch outlives the job');
DROP TRIGGER die ON notifications;
CALL community_core.maintain();
SELECT test.equal(test.told('post_id', 2), '599 people, 599 rows');
SELECT test.equal(count(*), 0, 'payloads without the author') FROM notifications WHERE payload ->> 'author_id' IS DISTINCT FROM test.id(1)::text;

SET community_core.spaces_notify_at_once = 2;
INSERT INTO events (id, space_id, title, start_at, end_at) VALUES (test.id(1), test.id(1), 'Pruning', now() + '7 days', now() + '8 days');
SELECT publish_event(test.id(1));
INSERT INTO event_tickets (event_id, profile_id, price) SELECT test.id(1), test.id(n), 0 FROM generate_series(11, 14) AS n;
DELETE FROM notifications;
SELECT cancel_event(test.id(1));
SELECT test.equal(test.told('event_id', 1), '0 people, 0 rows', 'the holders of a cancelled event are an audience');
DELETE FROM auth.users WHERE id = test.id(14);
SELECT test.equal(send_announcements(), false, 'more to send');
SELECT test.equal(test.told('event_id', 1), '3 people, 3 rows');

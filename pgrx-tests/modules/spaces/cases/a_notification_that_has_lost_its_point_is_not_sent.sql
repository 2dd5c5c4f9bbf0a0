-- modules: spaces
-- Notifications of an event reminder, a booking, an offered place and an invitation are pending.
-- Time passes, the invited person joins, and the ticket holder's account is soft-deleted.
\ir ../../../support/consequences/table.sql
SET search_path = spaces;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, capacity, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 1, 'published');
SELECT test.be(2), book_ticket(test.id(21)), test.be(3), join_waitlist(test.id(21)), test.be('none');
UPDATE events SET capacity = 2;
SELECT remind_ticket_holders(), invite_member(test.id(10), test.id(4));
SELECT notify(test.id(1), 'event.reminder', '{"start_at": "soon"}');
CREATE FUNCTION test.due(after interval) RETURNS text LANGUAGE sql RETURN (
    SELECT string_agg(test.number(profile_id) || type, ' ' ORDER BY profile_id, type) FROM due_notifications(99, now() + after) WHERE channel = 'email');
SELECT test.equal(test.due('0'), '1event.reminder 2event.reminder 2ticket.booked 3event.place_offered 4space.invited');
SELECT test.equal(test.due('5 hours'), '1event.reminder 2event.reminder 2ticket.booked 4space.invited');
SELECT test.equal(test.due('8 hours'), '1event.reminder 2ticket.booked 4space.invited');

SELECT test.be(4), join_space(test.id(10)), test.be('none');
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2);
SELECT test.equal(test.due('0'), '1event.reminder 3event.place_offered');
SELECT drop_outdated_notifications(), notify(test.id(2), 'badge.awarded');
SELECT test.equal(count(*), 4, 'workers that read the table') FROM notifications WHERE delivery_status = 'pending';

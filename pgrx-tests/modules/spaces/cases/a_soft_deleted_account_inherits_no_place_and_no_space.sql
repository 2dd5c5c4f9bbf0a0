-- modules: spaces
-- A space's owner holds an event's only ticket, and members 2 and 3 are on the waitlist. Account 2
-- is soft-deleted, and then the owner's account is deleted.
\ir ../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, status, capacity)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 'published', 1);
SELECT test.be(1), book_ticket(test.id(21));
SELECT test.be(n), join_space(test.id(10)), join_waitlist(test.id(21)), test.be('none') FROM generate_series(2, 3) AS n;
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2);
DELETE FROM auth.users WHERE id = test.id(1);
SELECT test.equal((SELECT profile_id FROM event_tickets WHERE status = 'reserved'), test.id(3));
SELECT test.equal((SELECT profile_id FROM space_members WHERE role = 'owner'), test.id(3));

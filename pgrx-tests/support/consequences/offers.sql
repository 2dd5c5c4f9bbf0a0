-- An event of three places, two of which are offered to people on its waitlist.
\ir table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, capacity, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 days', now() + '9 days', 3, 'published');
INSERT INTO event_ticket_types (event_id, name, capacity) VALUES (test.id(21), 'seat', 3);
SELECT test.be(n), book_ticket(test.id(21), NULL, 'seat') FROM generate_series(1, 3) AS n;
SELECT test.be(n), join_waitlist(test.id(21)) FROM generate_series(4, 6) AS n;
SELECT test.be('none');
SELECT cancel_ticket(id) FROM event_tickets WHERE profile_id <> test.id(1);

-- modules: spaces
\ir ../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, capacity, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 days', now() + '9 days', 3, 'published');
INSERT INTO event_ticket_types (event_id, name, capacity) VALUES (test.id(21), 'seat', 3);
SELECT test.be(n), book_ticket(test.id(21), NULL, 'seat') FROM generate_series(1, 3) AS n;
SELECT test.be(n), join_waitlist(test.id(21)) FROM generate_series(4, 6) AS n;
SELECT test.be('none');
SELECT cancel_ticket(id) FROM event_tickets WHERE profile_id <> test.id(1);
UPDATE events SET start_at = start_at + '1 hour';
UPDATE events SET capacity = 2;
SELECT test.equal(count(*), 1) FROM notifications WHERE profile_id = test.id(5) AND type = 'event.moved' AND channel = 'email';
SELECT test.equal(count(*), 0) FROM notifications WHERE profile_id = test.id(5) AND type = 'event.place_offered' AND channel = 'email';

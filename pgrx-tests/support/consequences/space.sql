-- A private space (10) of person 1, with the members 2 to 5 and a webhook that 2 set up as an owner.
-- Each event has one place, for which 4 waits last. Person 2 has booked 21, waits at 22, has not paid 23 and is offered 24.
-- Person 2 is enrolled in workshop 30. Person 3 wrote question 41, answer 42 and comment 43, which 2 follows.
\ir table.sql
SET search_path = spaces;
INSERT INTO spaces (id, slug, name, visibility, created_by) VALUES (test.id(10), 'club', 'Club', 'private', test.id(1));
INSERT INTO space_members (space_id, profile_id) SELECT test.id(10), test.id(n) FROM generate_series(2, 5) AS n;
SELECT set_member_role(test.id(10), test.id(2), 'owner');
INSERT INTO events (id, space_id, title, start_at, end_at, capacity, price, currency, status, meeting_link)
SELECT test.id(n), test.id(10), 'Evening', now() + '8 hours', now() + '10 hours', 1, (n = 23)::int, 'EUR', 'published', 'https://example.org/old'
FROM generate_series(21, 24) AS n;
INSERT INTO workshops (id, space_id, title, status) VALUES (test.id(30), test.id(10), 'Course', 'published');
INSERT INTO workshop_sessions (workshop_id, start_at, end_at) VALUES (test.id(30), now() + '8 hours', now() + '10 hours');
SELECT test.be(3), book_ticket(test.id(22)), book_ticket(test.id(24));
SELECT test.be(2), book_ticket(test.id(21)), join_waitlist(test.id(22)), book_ticket(test.id(23)), join_waitlist(test.id(24));
INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(30));
INSERT INTO webhooks (space_id, target_url, secret) VALUES (test.id(10), 'https://hooks.example.org/', repeat('s', 32));
SELECT invite_member(test.id(10), test.id(6));
SELECT test.be(4), join_waitlist(test.id(n)) FROM generate_series(21, 24) AS n;
SELECT test.be('none');
SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = test.id(24);
SELECT set_member_role(test.id(10), test.id(2), 'member');
DELETE FROM notifications;
DELETE FROM webhook_deliveries;
INSERT INTO follows (profile_id, space_id) VALUES (test.id(2), test.id(10));
INSERT INTO posts (id, space_id, author_id, post_type, title) VALUES (test.id(41), test.id(10), test.id(3), 'question', 'Peat?');
INSERT INTO follows (profile_id, post_id) VALUES (test.id(2), test.id(41));
INSERT INTO answers (id, question_id, author_id, body) VALUES (test.id(42), test.id(41), test.id(3), 'No.');
INSERT INTO comments (id, post_id, answer_id, author_id, body) VALUES (test.id(43), test.id(41), test.id(42), test.id(3), 'Never.');

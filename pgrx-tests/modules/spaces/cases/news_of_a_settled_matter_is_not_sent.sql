-- modules: spaces
-- Notifications about workshop sessions, an event, a held pledge and an invitation are pending.
-- Each matter ends or is resolved before its notification is sent.
\ir ../../../support/consequences/table.sql
SET search_path = spaces;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
CREATE FUNCTION test.due(types text, after interval DEFAULT '0') RETURNS text LANGUAGE sql RETURN (
    SELECT string_agg(DISTINCT type, ' ' ORDER BY type) FROM due_notifications(99, now() + after) WHERE type ~ types);

INSERT INTO workshops (id, space_id, title, status) VALUES (test.id(31), test.id(10), 'Grafting', 'published');
INSERT INTO workshop_sessions (workshop_id, start_at, end_at) VALUES (test.id(31), now() + '1 hour', now() + '2 hours');
INSERT INTO workshop_enrollments (workshop_id, profile_id) VALUES (test.id(31), test.id(2));
UPDATE workshop_sessions SET location = 'The barn';
UPDATE workshop_sessions SET meeting_link = 'https://meet.example.org/1';
INSERT INTO workshop_sessions (workshop_id, start_at, end_at) VALUES (test.id(31), now() + '3 hours', now() + '5 hours');
SELECT test.equal(test.due('^workshop'), 'workshop.link_changed workshop.moved workshop.session_added');
SELECT test.equal(test.due('^workshop', '4 hours'), 'workshop.session_added', 'the first session is over');
SELECT test.equal(test.due('^workshop', '5 hours'), NULL, 'both sessions are over');

INSERT INTO events (id, space_id, title, start_at, end_at, capacity, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 1, 'published');
SELECT test.be(2), book_ticket(test.id(21)), test.be(3), join_waitlist(test.id(21)), test.be('none');
UPDATE events SET capacity = 2;
SELECT test.equal(test.due('offered'), 'event.place_offered');
SELECT test.be(3), book_ticket(test.id(21)), test.be('none');
SELECT test.equal(test.due('offered'), NULL, 'the offer is taken');
UPDATE events SET meeting_link = 'https://meet.example.org/2';
SELECT test.equal(test.due('event.link', '8 hours'), 'event.link_changed');
SELECT test.equal(test.due('event.link', '9 hours'), NULL, 'the event is over');

INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency) VALUES (test.id(2), 'space', test.id(10), 'month', 5, 'EUR');
SELECT claim_due_pledges(9);
SELECT test.equal(test.due('held'), 'pledge.held');
INSERT INTO payment_methods (id, profile_id, provider, external_id) VALUES (test.id(41), test.id(2), 'acme', 'pm_1');
UPDATE pledges SET payment_method_id = test.id(41);
SELECT test.equal(count(*), 1, 'pledges claimed') FROM claim_due_pledges(9);
SELECT test.equal(test.due('held'), NULL, 'the pledge is charged');

SELECT invite_member(test.id(10), test.id(4));
SELECT test.equal(test.due('invited'), 'space.invited');
SELECT sanction(test.id(4), 'site_ban', 'Spam');
SELECT test.equal(test.due('invited|imposed'), 'sanction.imposed', 'the invited person is banned');

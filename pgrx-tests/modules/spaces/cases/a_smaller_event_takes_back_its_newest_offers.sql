-- modules: spaces
-- An event has three places: one is booked, two are offered to persons 4 and 5, and person 6 waits.
-- The capacity of the event or of its ticket type is reduced.
\ir ../../../support/consequences/offers.sql

INSERT INTO test.things VALUES
    ('offered', $$SELECT test.number(profile_id) FROM event_waitlist JOIN event_tickets t USING (profile_id) WHERE t.status = 'reserved'$$),
    ('waiting', $$SELECT test.number(profile_id) FROM event_waitlist WHERE status = 'waiting'$$),
    ('taken', $$SELECT places_taken FROM events$$);
INSERT INTO test.causes VALUES
    ('SELECT test.be(1); UPDATE events SET capacity = 2', '4 | 5 6 | 2'),
    ('UPDATE events SET capacity = 1', '- | 4 5 6 | 1'),
    ('UPDATE events SET capacity = 1; UPDATE events SET capacity = 2', '4 | 5 6 | 2'),
    ('SELECT test.be(1); UPDATE event_ticket_types SET capacity = 2', '4 | 5 6 | 2'),
    ($$INSERT INTO event_ticket_types (event_id, name, capacity) VALUES (test.id(21), 'box', 2);
       UPDATE event_ticket_types SET capacity = 1 WHERE name = 'seat'; DELETE FROM event_ticket_types WHERE name = 'box'$$, '- | 4 5 6 | 1'),
    ($$SELECT test.be(5), book_ticket(test.id(21), NULL, 'seat'), test.be(1); UPDATE events SET capacity = 2$$, '- | 4 6 | 2'),
    ($$SELECT test.be(5), book_ticket(test.id(21), NULL, 'seat'), test.be(1); UPDATE events SET capacity = 1$$, '23514'),
    ('INSERT INTO event_tickets (event_id, profile_id, price) VALUES (test.id(21), test.id(2), 0)', '23514');
CALL test.check_causes();

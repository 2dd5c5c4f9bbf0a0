-- modules: spaces
-- Person 5 is offered a place from an event's waitlist. The event is postponed, and then loses a
-- place, which withdraws the offer.
\ir ../../../support/consequences/offers.sql
UPDATE events SET start_at = start_at + '1 hour';
UPDATE events SET capacity = 2;
SELECT test.equal(count(*), 1, 'emails about the new time') FROM notifications WHERE profile_id = test.id(5) AND type = 'event.moved' AND channel = 'email';
SELECT test.equal(count(*), 0, 'emails about the withdrawn offer')
FROM notifications WHERE profile_id = test.id(5) AND type = 'event.place_offered' AND channel = 'email';

-- modules: spaces
\ir ../../../support/consequences/offers.sql
UPDATE events SET start_at = start_at + '1 hour';
UPDATE events SET capacity = 2;
SELECT test.equal(count(*), 1) FROM notifications WHERE profile_id = test.id(5) AND type = 'event.moved' AND channel = 'email';
SELECT test.equal(count(*), 0) FROM notifications WHERE profile_id = test.id(5) AND type = 'event.place_offered' AND channel = 'email';

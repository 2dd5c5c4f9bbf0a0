-- modules: none
-- A full event moves to a new and larger venue, and sells another ticket. Its former seats fit only after the rollup.
\ir ../reverting.sql
CREATE TABLE venues (id int PRIMARY KEY);
CREATE TABLE events (id int PRIMARY KEY, venue_id int NOT NULL REFERENCES venues, seats int NOT NULL, sold int NOT NULL DEFAULT 0, CHECK (sold <= seats));
CREATE TABLE tickets (id int PRIMARY KEY, event_id int NOT NULL REFERENCES events);
CREATE INDEX ON tickets (event_id);
SELECT create_rollup('events', 'sold', 'count(*)', 'tickets');
SELECT audit_tables();
INSERT INTO venues VALUES (1);
INSERT INTO events VALUES (1, 1, 2);
INSERT INTO tickets VALUES (1, 1), (2, 1);

CALL mistake('job', 'INSERT INTO venues VALUES (2); UPDATE events SET venue_id = 2, seats = 5; INSERT INTO tickets VALUES (3, 1)');
SELECT revert('events') \gexec
SELECT test.equal(events::text, '(1,1,2,2)'), test.equal((SELECT array_agg(id) FROM venues), '{1}') FROM events;

-- The event also references the ticket for whose DELETE its UPDATE waits. That key is deferred, as all of Django's are.
ALTER TABLE events ADD last_ticket_id int REFERENCES tickets DEFERRABLE INITIALLY DEFERRED;
CALL mistake('job', 'UPDATE events SET seats = 3; INSERT INTO tickets VALUES (3, 1); UPDATE events SET last_ticket_id = 3');
SELECT revert('events') \gexec
SELECT test.equal(events::text, '(1,1,2,2,)') FROM events;

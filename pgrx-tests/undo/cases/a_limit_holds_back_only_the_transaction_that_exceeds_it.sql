-- modules: none
-- Two transactions each add seats and sell a ticket. A later sale leaves room for the seats of the first, but not for the original ones.
\ir ../reverting.sql
CREATE TABLE events (id int PRIMARY KEY, seats int NOT NULL, sold int NOT NULL DEFAULT 0, CHECK (sold <= seats));
CREATE TABLE tickets (id int PRIMARY KEY, event_id int NOT NULL REFERENCES events);
CREATE INDEX ON tickets (event_id);
SELECT create_rollup('events', 'sold', 'count(*)', 'tickets');
SELECT audit_tables();
INSERT INTO events VALUES (1, 1);
INSERT INTO tickets VALUES (1, 1);

CALL mistake('job', 'UPDATE events SET seats = 5; INSERT INTO tickets VALUES (2, 1)', 'UPDATE events SET seats = 9; INSERT INTO tickets VALUES (3, 1)');
CALL later('31', 'INSERT INTO tickets VALUES (4, 1)');
SELECT test.equal(lines(revert('tickets', '{partial}')),
    'events 1 {seats} check violated; events 1 {seats} reverted; tickets 2 reverted; tickets 3 reverted');
SELECT test.equal(events::text, '(1,5,2)') FROM events;
SELECT refusal(revert('tickets', '{partial}'));
SELECT test.equal(events::text, '(1,5,2)', 'after a second call') FROM events;

-- modules: none
-- slow
-- Events are full, and CHECK constraints limit their sums of tickets and reservations.
\ir ../reverting.sql
CREATE TABLE events (id int PRIMARY KEY, seats int NOT NULL, sold int NOT NULL DEFAULT 0, held int NOT NULL DEFAULT 0, CHECK (sold + held <= seats));
CREATE TABLE tickets (id int PRIMARY KEY, event_id int NOT NULL REFERENCES events ON DELETE CASCADE, quantity int NOT NULL DEFAULT 1);
CREATE TABLE holds (id int PRIMARY KEY, event_id int NOT NULL REFERENCES events ON DELETE CASCADE);
CREATE INDEX ON tickets (event_id);
CREATE INDEX ON holds (event_id);
SELECT create_rollup('events', 'sold', 'sum(quantity)', 'tickets'), create_rollup('events', 'held', 'count(*)', 'holds');
SELECT audit_tables();
INSERT INTO events VALUES (1, 3);
INSERT INTO tickets VALUES (1, 1), (2, 1);
INSERT INTO holds VALUES (1, 1);
CREATE VIEW state AS SELECT format('%s %s %s', (SELECT array_agg(events) FROM events), (SELECT array_agg(tickets ORDER BY id) FROM tickets),
                                   (SELECT array_agg(holds ORDER BY id) FROM holds));

CREATE PROCEDURE undo_in_each_way(VARIADIC statements text[]) LANGUAGE plpgsql AS $$
DECLARE
    before text := (TABLE state);
    statement text;
BEGIN
    FOREACH statement IN ARRAY statements LOOP
        FOR way IN 1 .. 2 LOOP
            CALL mistake('job', statement);
            EXECUTE CASE way WHEN 1 THEN revert('public_audit.audit_log') ELSE (
                SELECT format('SELECT undo_transaction(%L, %L)', table_name, entry) FROM audit_feed('public_audit.audit_log') LIMIT 1) END;
            COMMIT;
            PERFORM test.equal((TABLE state), before, statement);
        END LOOP;
    END LOOP;
END $$;

\set exchange 'DELETE FROM tickets WHERE id = 2; INSERT INTO tickets VALUES (3, 1)'
\set more_seats 'UPDATE events SET seats = 5; INSERT INTO tickets VALUES (3, 1)'
\set fewer_seats 'DELETE FROM tickets WHERE id = 2; UPDATE events SET seats = 2'
CALL undo_in_each_way(:'exchange', :'more_seats', :'fewer_seats', 'DELETE FROM events',
                      'DELETE FROM holds; INSERT INTO tickets VALUES (3, 1)', 'DELETE FROM tickets WHERE id = 2; INSERT INTO holds VALUES (2, 1)',
                      'DELETE FROM tickets WHERE id = 2; UPDATE tickets SET quantity = 2');

-- The last change of this transaction is harmless, so it does not show which rollup must be applied first.
ALTER TABLE holds ADD position int;
DELETE FROM tickets WHERE id = 2;
INSERT INTO holds VALUES (2, 1, 2);
CALL undo_in_each_way('DELETE FROM holds WHERE id = 1; INSERT INTO tickets VALUES (3, 1); UPDATE holds SET position = 1');
DELETE FROM holds WHERE id = 2;
INSERT INTO tickets VALUES (2, 1);

-- The added seats stay if they were sold since.
CALL mistake('job', :'more_seats');
CALL later('31', 'INSERT INTO tickets VALUES (4, 1)');
SELECT test.fails(format('SELECT undo_transaction(%L, %L)', 'events', max(entry::int)), '23514')
FROM audit_feed('events', context => currval('requests')::text);
SELECT test.equal(lines(revert('tickets', '{partial}')), 'events 1 {seats} check violated; tickets 3 reverted');
DELETE FROM tickets WHERE id = 4;
UPDATE events SET seats = 3;

-- A ticket does not return to an event that is full again.
CALL mistake('job', 'DELETE FROM tickets WHERE id = 2');
CALL later('32', 'INSERT INTO tickets VALUES (4, 1)');
SELECT test.fails(call, '23514', 'events_check') FROM unnest(ARRAY[revert('tickets'), revert('tickets', dry_run => true)]) call;

SELECT create_rollup('events', 'sold', 'sum(quantity)', 'tickets', at_commit => true);
SELECT test.fails(call, '23514', 'events_check') FROM unnest(ARRAY[revert('tickets'), revert('tickets', dry_run => true)]) call;
UPDATE tickets SET id = 2 WHERE id = 4;
CALL undo_in_each_way(:'exchange', :'more_seats');
SELECT test.equal(count(*), 0, 'wrong sums') FROM verify_counters('events');

-- modules: none
-- slow
-- Requests update and insert rows, some of which are then deleted, edited or given another key. The
-- requests are reverted by an owner who is no superuser.
\ir ../undoing.sql
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE tickets (id int PRIMARY KEY, state text DEFAULT 'open');
CREATE TABLE notes (id int PRIMARY KEY, ticket_id int NOT NULL REFERENCES tickets ON DELETE CASCADE, body text);
CREATE TABLE calls (id int PRIMARY KEY, ticket_id int REFERENCES tickets);
CREATE TABLE days (at timestamptz PRIMARY KEY);
INSERT INTO tickets SELECT generate_series(1, 9);
INSERT INTO notes VALUES (60, 6);
INSERT INTO calls VALUES (70, 7);
SELECT audit_changes(name) FROM unnest('{tickets, notes, calls, days}'::regclass[]) name;

-- Runs each text as one transaction of a context.
CREATE PROCEDURE request(context text, VARIADIC transactions text[]) LANGUAGE plpgsql AS $$
BEGIN
    FOR n IN 1 .. cardinality(transactions) LOOP
        PERFORM set_config('community_core.audit_context', context, true);
        EXECUTE transactions[n];
        COMMIT;
    END LOOP;
END $$;
CREATE FUNCTION outcomes(context text, log regclass DEFAULT 'audit_log') RETURNS text LANGUAGE sql SET client_min_messages = error
RETURN (SELECT string_agg(key || ' ' || outcome, ', ' ORDER BY key, outcome) FROM revert_changes(log, NULL, context, true));

CALL request('close', $$UPDATE tickets SET state = 'closed' WHERE id < 3; INSERT INTO notes VALUES (10, 1), (20, 2)$$);
DELETE FROM tickets WHERE id = 1;
SELECT test.equal(outcomes('close'), '1 deleted since, 10 inexact, 2 reverted, 20 reverted');

CALL request('moved', $$UPDATE tickets SET state = 'closed' WHERE id = 3$$);
CALL request('', 'UPDATE tickets SET id = 33 WHERE id = 3', 'INSERT INTO tickets VALUES (3)', 'DELETE FROM tickets WHERE id = 3');
SELECT test.equal(outcomes('moved'), '3 changed since', 'the DELETE was that of another row');
DELETE FROM tickets WHERE id = 33;
SELECT test.equal(outcomes('moved'), '3 deleted since');

CALL request('replace', 'DELETE FROM tickets WHERE id = 4', 'INSERT INTO tickets VALUES (4)');
DELETE FROM tickets WHERE id = 4;
SELECT test.holds(outcomes('replace') !~ '4 reverted', 'the older transaction does not restore the row');

CALL request('renumber', $$UPDATE tickets SET state = 'closed' WHERE id = 5$$, 'UPDATE tickets SET id = 55 WHERE id = 5');
CALL request('', 'DELETE FROM tickets WHERE id = 55', $$INSERT INTO tickets VALUES (5, 'closed')$$);
SELECT test.equal(outcomes('renumber'), '5 deleted since, 5 deleted since', 'the new row with the former key is unchanged');

CALL request('child', $$UPDATE tickets SET state = 'closed' WHERE id = 6; DELETE FROM notes WHERE id = 60$$);
CALL request('mention', $$UPDATE tickets SET state = 'closed' WHERE id = 7; DELETE FROM calls$$);
DELETE FROM tickets WHERE id IN (6, 7);
SELECT test.equal(outcomes('child'), '6 deleted since, 60 parent missing');
SELECT test.equal(outcomes('mention'), '7 deleted since, 70 parent missing');

-- The entries of this table spell their key differently from their values.
CALL request('day', $$INSERT INTO days VALUES ('2020-01-01 00:00+00')$$);
DELETE FROM days;
SELECT test.equal(outcomes('day'), '2020-01-01T00:00:00+00:00 already reverted');

-- This log has no column for the former key.
CREATE TABLE journal (id bigserial PRIMARY KEY, created_at timestamptz DEFAULT now(), transaction_id xid8, table_name text,
                      record_id text, operation text, context text, old_data jsonb, new_data jsonb);
CREATE TABLE seats (hall text, number int, PRIMARY KEY (hall, number));
SELECT create_audit_log('journal'), audit_changes('seats', 'journal');
CALL request('seat', $$INSERT INTO seats VALUES ('a', 1)$$);
CALL request('', 'UPDATE seats SET number = 2', $$INSERT INTO seats VALUES ('a', 1)$$, 'DELETE FROM seats WHERE number = 1');
SELECT test.equal(outcomes('seat', 'journal'), '["a", 1] changed since');
DELETE FROM seats;
ALTER TABLE seats RENAME number TO place;
SELECT test.equal(outcomes('seat', 'journal'), '["a", 1] already reverted');

RESET ROLE;
DELETE FROM tickets WHERE id = 8;
CALL request('unlogged', 'INSERT INTO tickets VALUES (8)');
CALL request('', 'SET LOCAL session_replication_role = replica; DELETE FROM tickets WHERE id = 8');
SELECT test.equal(outcomes('unlogged'), '8 changed since', 'the log has only an earlier DELETE');

-- In the long form, this DELETE writes bulk entries.
CREATE TABLE readings AS SELECT generate_series(1, test.short_or_long(2, 100002)) AS id, 0 AS value;
ALTER TABLE readings ADD PRIMARY KEY (id), OWNER TO authenticated;
SELECT audit_changes('readings', erasable => false);
CALL request('bulk', 'UPDATE readings SET value = 1 WHERE id < 3');
DELETE FROM readings WHERE id > 1;
SELECT test.equal(bool_or(record_id IS NULL), test.short_or_long(false, true), 'bulk entries') FROM audit_log;
SELECT test.equal(outcomes('bulk'), '1 reverted, 2 deleted since');

-- modules: none
-- Requests update and insert rows, some of which are then deleted, edited or given another key. The
-- requests are undone with a table's name in keep_later, by an owner who is no superuser.
\ir ../undoing.sql
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE tickets (id int PRIMARY KEY, state text DEFAULT 'open');
CREATE TABLE notes (id int PRIMARY KEY, ticket_id int NOT NULL REFERENCES tickets ON DELETE CASCADE, body text);
CREATE TABLE calls (id int PRIMARY KEY, ticket_id int REFERENCES tickets);
CREATE TABLE "tickets.state" (at timestamptz PRIMARY KEY);
INSERT INTO tickets SELECT generate_series(1, 9);
INSERT INTO notes VALUES (60, 6);
INSERT INTO calls VALUES (70, 7);
SELECT audit_changes(name) FROM unnest('{tickets, notes, calls, \"tickets.state\"}'::regclass[]) name;

-- Runs each text as one transaction of a context.
CREATE PROCEDURE request(context text, VARIADIC transactions text[]) LANGUAGE plpgsql AS $$
BEGIN
    FOR n IN 1 .. cardinality(transactions) LOOP
        PERFORM set_config('community_core.audit_context', context, true);
        EXECUTE transactions[n];
        COMMIT;
    END LOOP;
END $$;
CREATE FUNCTION undone(context text, keep_later text[], target regclass DEFAULT 'tickets') RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(concat_ws(' ', key, operation, nullif(kept, '{}')), ', ' ORDER BY key)
        FROM undo_changes(target, NULL, context, keep_later));
CREATE FUNCTION offered(context text, keep_later text[] DEFAULT '{}', target regclass DEFAULT 'tickets') RETURNS text LANGUAGE sql
RETURN split_part(conflicts(format('SELECT undone(%L, %L, %L)', context, keep_later, target)), 'Arguments for undo_changes: ', 2);

CALL request('close', $$UPDATE tickets SET state = 'closed' WHERE id < 3; INSERT INTO notes VALUES (10, 1), (20, 2)$$);
DELETE FROM tickets WHERE id = 1;
SELECT test.equal(offered('close'), '{"keep_later":["notes","tickets"],"skip":[]}');
BEGIN;
UPDATE tickets SET state = 'spam' WHERE id = 2;
UPDATE notes SET body = 'edited' WHERE id = 20;
SELECT test.equal(offered('close', '{tickets}'), '{"keep_later":["notes.*","tickets","tickets.state"],"skip":[]}',
                  'a table keeps no column, and one that needs table.* is not also suggested alone');
SELECT test.equal(offered('close', '{notes, tickets}')::jsonb -> 'keep_later', '["notes", "notes.*", "tickets", "tickets.state"]',
                  'an edited row is not deleted');
ROLLBACK;
SELECT test.equal(undone('close', '{notes, public.tickets}'), '1, 10, 2 UPDATE, 20 DELETE');

CALL request('moved', $$UPDATE tickets SET state = 'closed' WHERE id = 3$$);
CALL request('', 'UPDATE tickets SET id = 33 WHERE id = 3', 'INSERT INTO tickets VALUES (3)', 'DELETE FROM tickets WHERE id = 3');
SELECT test.equal(offered('moved'), '{"keep_later":["tickets.*"],"skip":[]}', 'the DELETE was that of another row');
DELETE FROM tickets WHERE id = 33;
SELECT test.equal(undone('moved', '{tickets}'), '3');

CALL request('replace', 'DELETE FROM tickets WHERE id = 4', 'INSERT INTO tickets VALUES (4)');
DELETE FROM tickets WHERE id = 4;
SELECT test.equal(undone('replace', '{tickets}'), '4, 4', 'the older transaction does not restore the row');

CALL request('renumber', $$UPDATE tickets SET state = 'closed' WHERE id = 5$$, 'UPDATE tickets SET id = 55 WHERE id = 5');
CALL request('', 'DELETE FROM tickets WHERE id = 55', $$INSERT INTO tickets VALUES (5, 'closed')$$);
SELECT test.equal(offered('renumber'), '{"keep_later":["tickets"],"skip":[]}');
SELECT test.equal(undone('renumber', '{tickets}'), '5, 5', 'the new row with the former key is unchanged');

CALL request('child', $$UPDATE tickets SET state = 'closed' WHERE id = 6; DELETE FROM notes WHERE id = 60$$);
CALL request('mention', $$UPDATE tickets SET state = 'closed' WHERE id = 7; DELETE FROM calls$$);
DELETE FROM tickets WHERE id IN (6, 7);
SELECT test.fails($$SELECT undone('child', '{tickets, notes}')$$, '23503');
SELECT test.equal(offered('mention'), '{"keep_later":["calls.ticket_id","tickets"],"skip":[]}');
SELECT test.equal(undone('mention', '{calls.ticket_id, tickets}'), '7, 70 INSERT {ticket_id}');

-- This table is named like a column. Its entries also spell their key differently from their values.
CALL request('dotted', $$INSERT INTO "tickets.state" VALUES ('2020-01-01 00:00+00')$$);
DELETE FROM "tickets.state";
SELECT test.equal(offered('dotted', '{tickets.state}'), '{"keep_later":["tickets.state","tickets.state.*"],"skip":[]}');
ALTER TABLE "tickets.state" RENAME TO days;
SELECT test.equal(undone('dotted', '{days}'), '2020-01-01T00:00:00+00:00');

-- This log has no column for the former key.
CREATE TABLE journal (id bigserial PRIMARY KEY, created_at timestamptz DEFAULT now(), transaction_id xid8, table_name text,
                      record_id text, operation text, context text, old_data jsonb, new_data jsonb);
CREATE TABLE seats (hall text, number int, PRIMARY KEY (hall, number));
SELECT create_audit_log('journal'), audit_changes('seats', 'journal');
CALL request('seat', $$INSERT INTO seats VALUES ('a', 1)$$);
CALL request('', 'UPDATE seats SET number = 2', $$INSERT INTO seats VALUES ('a', 1)$$, 'DELETE FROM seats WHERE number = 1');
SELECT test.equal(offered('seat', '{}', 'seats'), '{"keep_later":["seats.*"],"skip":[]}');
DELETE FROM seats;
ALTER TABLE seats RENAME number TO place;
SELECT test.equal(undone('seat', '{seats}', 'seats'), '["a", 1]');

RESET ROLE;
DELETE FROM tickets WHERE id = 8;
CALL request('unlogged', 'INSERT INTO tickets VALUES (8)');
CALL request('', 'SET LOCAL session_replication_role = replica; DELETE FROM tickets WHERE id = 8');
SELECT test.equal(offered('unlogged'), '{"keep_later":["tickets.*"],"skip":[]}', 'the log has only an earlier DELETE');

-- In the long form, this DELETE writes bulk entries.
CREATE TABLE readings AS SELECT generate_series(1, test.short_or_long(2, 100002)) AS id, 0 AS value;
ALTER TABLE readings ADD PRIMARY KEY (id), OWNER TO authenticated;
SELECT audit_changes('readings');
CALL request('bulk', 'UPDATE readings SET value = 1 WHERE id < 3');
DELETE FROM readings WHERE id > 1;
SELECT test.equal(bool_or(record_id IS NULL), test.short_or_long(false, true), 'bulk entries') FROM audit_log;
SELECT test.equal(undone('bulk', '{readings}'), '1 UPDATE, 2');

-- modules: none
-- slow
-- Two tables with the same keys share a default log, and get random changes with and without an actor, in compact and in long
-- seals. The model is the log's own columns.
\ir ../../../support/race.sql
SET search_path = public, community_core;
CREATE TABLE notes (id int PRIMARY KEY, body text);
CREATE TABLE tasks (LIKE notes INCLUDING ALL);
SELECT audit_tables('{notes,tasks}');
SET search_path = public, public_audit, community_core;
SELECT test.equal(count(*), 3, 'indexes without the rows') FROM pg_indexes WHERE tablename = 'audit_log_seal' AND indexdef ~ 'record:';

INSERT INTO notes SELECT n, 'first' FROM generate_series(1, 300) n;
INSERT INTO tasks TABLE notes;
SELECT setseed(0.188);
CREATE VIEW changes AS
SELECT format($$SELECT set_config('request.jwt.claims', %L, false); UPDATE %I SET body = %L WHERE id %% 30 = %s$$,
              CASE WHEN random() < 0.7 THEN json_build_object('sub', 1 + floor(random() * 5))::text ELSE '' END,
              CASE WHEN random() < 0.5 THEN 'notes' ELSE 'tasks' END, random(), floor(random() * 30))
FROM generate_series(1, 40);
TABLE changes \gexec
SELECT set_option('audit_log', 'compact_seals', 'off');
TABLE changes \gexec
RESET request.jwt.claims;

CREATE VIEW seals_read AS
SELECT sum(pg_stat_get_xact_tuples_returned(oid)) AS n FROM pg_class
WHERE oid = 'audit_log_seal'::regclass OR oid IN (SELECT indexrelid FROM pg_index WHERE indrelid = 'audit_log_seal'::regclass);
-- Erases a note and an actor, and returns how many seals and index entries the note's erasure has read.
CREATE FUNCTION erase(note int, actor text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
    others bigint := count(new_data) FROM audit_log WHERE (table_name, record_id) <> ('notes', note::text);
    read numeric := -(TABLE seals_read);
BEGIN
    PERFORM erase_audit_record('notes', note::text);
    read := read + (TABLE seals_read);
    PERFORM test.equal(count(new_data), others, 'entries with values') FROM audit_log;
    PERFORM test.equal(count(*), 0, 'seals that still list the note')
    FROM audit_log l JOIN audit_log_seal s ON s.entry = l.id WHERE l.table_name = 'notes' AND s.personal::text LIKE '%"record:' || note || '"%';

    PERFORM test.holds(count(*) > 0, 'the actor has entries') FROM audit_log WHERE actor_id = actor;
    PERFORM erase_audit_actor(actor);
    PERFORM test.equal(count(*), 0, 'entries of the actor') FROM audit_log WHERE actor_id = actor;
    RETURN read;
END $$;
SELECT test.holds(n < 100, format('seals read by entry: %s', n)) FROM erase(7, '1') AS n;

-- An entry that commits after the snapshot fails the erasure of its row, and of no other.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT count(*) FROM notes;
SELECT test.dblink_exec('other', $$UPDATE public.notes SET body = 'late' WHERE id = 8; UPDATE public.tasks SET body = 'late' WHERE id = 9$$);
SELECT test.fails($$SELECT erase_audit_record('notes', '8')$$, '40001');
SELECT test.holds(erased > 0) FROM erase_audit_record('notes', '9');
COMMIT;

-- That check does not read the other rows' new seals. It also works after the transaction has sealed its own entries.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT count(*) FROM notes;
SELECT test.dblink_exec('other', $$UPDATE public.notes SET body = 'late' WHERE id = 12; UPDATE public.tasks SET body = 'later'$$);
SELECT n AS before FROM seals_read \gset
SELECT test.holds(erased > 0) FROM erase_audit_record('notes', '13');
SELECT test.holds(n - :before < 100, format('seals read under REPEATABLE READ: %s', n - :before)) FROM seals_read;
UPDATE notes SET body = 'own' WHERE id = 14;
ALTER TABLE audit_log ADD tag uuid DEFAULT gen_random_uuid();
SELECT test.fails($$SELECT erase_audit_record('notes', '12')$$, '40001');
ROLLBACK;

-- Without the index, an erasure is slow but complete. The hint creates it again.
DROP INDEX audit_log_seal_entry_idx;
SELECT test.holds(n > 1000, format('seals read without the index: %s', n)) FROM erase(10, '2') AS n;
UPDATE pg_class SET reltuples = 200000 WHERE oid = 'audit_log'::regclass;
SELECT hint FROM status() WHERE check_name = 'index' AND object ~ 'audit_log_seal' \gexec
SELECT test.holds(n < 100, format('seals read after the hint: %s', n)) FROM erase(11, '3') AS n;
SELECT test.equal(count(*), 0, 'faults') FROM verify_audit('audit_log');

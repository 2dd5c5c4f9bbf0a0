-- modules: none
-- The table patients moves from a custom log to the default log and is renamed. A row with an entry
-- in each log is erased, at first while another session locks the old log's seals.
SET search_path = public, community_core;
CREATE TABLE patients (id int PRIMARY KEY, name text);
CREATE TABLE first_log (id serial PRIMARY KEY, patient int, after jsonb);
SELECT create_audit_log('first_log', erasable => '{after}');
SELECT audit_changes('patients', 'first_log', '{"patient": "key", "after": "new"}', erasable => true);
INSERT INTO patients VALUES (5, 'Odile'), (6, 'Ada');
SELECT stop_audit_changes('patients'), audit_changes('patients', erasable => true);
ALTER TABLE patients RENAME TO people;
DELETE FROM people WHERE id = 5;
\ir ../../ddl/session.sql
SELECT test.dblink_exec('BEGIN; LOCK first_log_seal');
SET lock_timeout = '10ms';
SELECT test.fails($$SELECT erase_audit_record('people', '5')$$, '55P03');
RESET lock_timeout;
SELECT test.dblink_exec('ROLLBACK');
SELECT test.equal((erased, kept), (2::int8, 0::int8), 'entries erased and kept') FROM erase_audit_record('people', '5');
SELECT test.equal(array_agg(after ->> 'name' ORDER BY id), '{NULL,Ada}') FROM first_log;
SELECT test.equal(min(detail), NULL) FROM verify_audit();

-- modules: none
-- slow
-- A log and its seals are analyzed, as autovacuum does, and then random people are deleted. The log
-- is so small that pg_stats shows every value. Its owner is subject to its row-level security.
\ir ../../../support/race.sql
\ir ../warnings.sql
CREATE TABLE patients (id int PRIMARY KEY, email text);
SELECT audit_tables();
SELECT declare_people('patients');
SELECT test.erase_at_commit();
ALTER TABLE public_audit.audit_log SET (autovacuum_enabled = off), ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
ALTER TABLE public_audit.audit_log_seal SET (autovacuum_enabled = off);
INSERT INTO patients SELECT n, format('patient%s@example.org', n) FROM generate_series(1, 30) AS n;
RESET SESSION AUTHORIZATION;
CREATE VIEW test.samples AS
SELECT tablename, attname, value
FROM pg_stats, unnest(most_common_vals::text::text[] || histogram_bounds::text::text[]) AS value WHERE schemaname = 'public_audit';
CREATE VIEW test.addresses AS SELECT DISTINCT substring(value FROM 'patient\d+@example.org') FROM test.samples WHERE value ~ '@example' ORDER BY 1;
CREATE VIEW test.erased_seals AS
SELECT value::jsonb FROM test.samples WHERE attname IN ('personal', 'jsonb_path_query_array')
EXCEPT SELECT unnest(ARRAY[personal, jsonb_path_query_array(personal, '$[*].person')]) FROM public_audit.audit_log_seal;

CALL maintain();
SELECT test.equal(count(*), 0, 'samples of a log that was never analyzed') FROM test.samples;

-- Autovacuum can reach the seals before the log.
ANALYZE public_audit.audit_log_seal;
DELETE FROM patients WHERE id = 17;
SELECT test.holds(count(*) > 0, 'the statistics show erased seals') FROM test.erased_seals;
CALL maintain();
SELECT test.equal(count(*), 0, 'erased seals after maintenance') FROM test.erased_seals;

SELECT setseed(0.4);
DELETE FROM patients WHERE random() < 0.4;
CALL maintain();
SELECT test.equal(count(*), 29, 'addresses on the same day') FROM test.addresses;

-- While another session holds the lock of VACUUM, the task stays due.
CALL test.let_a_day_pass();
SELECT test.dblink_exec('other', 'BEGIN; LOCK public_audit.audit_log_seal IN SHARE UPDATE EXCLUSIVE MODE');
CALL maintain();
SELECT test.dblink_exec('other', 'COMMIT');
SELECT test.holds(count(*) > 0, 'locked seals are skipped') FROM test.erased_seals;
CALL maintain();
SELECT test.equal(ARRAY(TABLE test.addresses), ARRAY(SELECT email FROM patients ORDER BY 1));
SELECT test.equal(count(*), 0, 'erased seals after the lock') FROM test.erased_seals;

DELETE FROM patients;
CALL test.let_a_day_pass();
CALL maintain();
SELECT test.equal(ARRAY(TABLE test.addresses), '{}'), test.equal(ARRAY(TABLE test.erased_seals), '{}');
SELECT test.equal(max(problem), NULL) FROM community_state.maintenance;

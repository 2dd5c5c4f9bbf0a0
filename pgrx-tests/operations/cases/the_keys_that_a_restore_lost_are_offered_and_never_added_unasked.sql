-- modules: none
-- A restore has ended with duplicate rows in the state tables, and without their primary keys.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
CREATE TABLE invoices (id int PRIMARY KEY);
SELECT audit_tables();
CALL maintain();
CREATE TEMP VIEW keys AS
SELECT conrelid::regclass AS state_table, conname, pg_get_constraintdef(oid) AS definition
FROM pg_constraint WHERE connamespace = 'community_state'::regnamespace AND contype = 'p';
CREATE TEMP TABLE original AS TABLE keys;
SELECT count(*) AS tasks FROM community_state.maintenance_progress \gset
SELECT format('ALTER TABLE %1$s DROP CONSTRAINT %2$I CASCADE; INSERT INTO %1$s TABLE %1$s', state_table, conname) FROM keys \gexec
INSERT INTO community_state.maintenance_progress (task) SELECT task FROM community_state.maintenance;
UPDATE community_state.maintenance SET finished_at = now() - interval '2 days';

SELECT test.holds(bool_and(hint ~ 'only if the restore has ended.*ADD PRIMARY KEY'), min(hint)) FROM status();
SELECT hint FROM status() \gexec
SELECT test.equal(count(*), 0, 'keys after the unchanged hints') FROM keys;

SELECT test.sql_of(test.report()) \gexec
SELECT test.equal(array_agg(conname), NULL, 'missing or different keys') FROM (TABLE original EXCEPT TABLE keys) AS lost;
SELECT test.equal(count(*), :tasks, 'one row remains for each task') FROM community_state.maintenance_progress;
CALL maintain();
SELECT test.equal(test.report(), 'No problems found.');

-- The error of maintain() has the same statements.
ALTER TABLE community_state.maintenance_progress DROP CONSTRAINT maintenance_progress_pkey;
INSERT INTO community_state.maintenance_progress TABLE community_state.maintenance_progress;
\set said `psql -qXc 'CALL community_core.maintain()' 2>&1 || true`
SELECT substring(:'said' FROM 'Only if the restore has ended.*(DELETE .*;)') \gexec
CALL maintain();
SELECT test.equal(test.report(), 'No problems found.');

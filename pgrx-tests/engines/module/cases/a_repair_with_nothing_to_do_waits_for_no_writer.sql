-- modules: all
-- slow
-- The lock of VACUUM and ANALYZE conflicts with all that the lock of a writer conflicts with.
BEGIN;
SELECT format('LOCK TABLE %I.%I IN SHARE UPDATE EXCLUSIVE MODE', schemaname, tablename) FROM pg_tables
WHERE replace(schemaname, '_private', '') IN (SELECT schema FROM community_core.modules()) \gexec
\set repaired `psql -qXAt -c "SET lock_timeout = '1s'" -c "SELECT count(community_core.install_module(module, schema)) FROM community_core.modules()" 2>&1`
\set errors `psql -qXAt -c "SET lock_timeout = '1s'" -c "SELECT count(error) FROM community_core.migrate_modules()" 2>&1`
SELECT test.equal(:'repaired', '6'), test.equal(:'errors', '0');
COMMIT;

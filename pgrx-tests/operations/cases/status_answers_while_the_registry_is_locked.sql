-- modules: linkup
BEGIN;
LOCK community_state.module_object;
\set checks `psql -XAt -c "SET statement_timeout = '60s'" -c "SELECT count(*) FROM community_core.status() WHERE check_name = 'extension'" -q`
COMMIT;
SELECT test.equal(:'checks', '1');

-- modules: founders
CREATE TEMP VIEW warning AS SELECT check_name, hint FROM community_core.status() WHERE check_name = 'grant' OR object = 'anon';
GRANT SELECT (name) ON founders.cohorts TO anon;
GRANT SELECT (stage) ON founders.benchmark_stage_aggregates TO authenticated;
SELECT test.equal(string_agg(hint, ', '), NULL, 'harmless grants') FROM warning;

GRANT SELECT (value) ON founders.irs_by_group_source TO authenticated;
SELECT test.equal(string_agg(hint, ', '), NULL, 'a view with security_invoker') FROM warning;
GRANT SELECT (stage) ON founders.irs_by_group TO anon;
SELECT test.equal(string_agg(hint, ', '), 'REVOKE SELECT (stage) ON founders.irs_by_group FROM anon') FROM warning;
SELECT hint FROM warning \gexec
SELECT test.equal(count(*), 0) FROM warning;

-- Roles belong to the whole server, so other tests must not see this one.
BEGIN;
GRANT pg_read_all_data TO anon;
SELECT test.equal(string_agg(DISTINCT hint, ', '), 'REVOKE pg_read_all_data FROM anon', 'no advice to bypass row security') FROM warning;
ROLLBACK;

-- release: 0.4.0
GRANT EXECUTE ON FUNCTION community_core.benchmark_position TO pg_monitor;
REVOKE EXECUTE ON FUNCTION community_core.benchmark_coverage FROM PUBLIC;
\set said `psql -qXAt -c 'ALTER EXTENSION community_core UPDATE' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING:  PUBLIC may no longer.*GRANT EXECUTE ON FUNCTION community_core.benchmark_position' AND :'said' !~ 'ERROR', :'said');
SELECT test.equal(has_function_privilege(role, 'community_core.' || name || '(text)', 'EXECUTE'), may, role || ' ' || name)
FROM (VALUES ('public', 'benchmark_position', false), ('authenticated', 'benchmark_position', true), ('pg_monitor', 'benchmark_position', true),
             ('public', 'benchmark_shares', true), ('public', 'benchmark_coverage', false)) AS rights (role, name, may);
SELECT test.holds(initprivs::text !~ 'pg_monitor|[{,]=', 'a dump carries the own grant')
FROM pg_init_privs WHERE objoid = 'community_core.benchmark_position(text)'::regprocedure;
SELECT test.equal(count(*), 0, 'a trigger keeps the capacity') FROM pg_constraint WHERE conname = 'events_places_taken_check';
SELECT test.equal(count(*), 1) FROM pg_trigger WHERE tgname = 'events_keep_capacity';
SELECT test.equal(count(*), 0) FROM spaces.check_returned_payments();

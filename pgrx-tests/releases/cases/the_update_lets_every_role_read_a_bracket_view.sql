-- release: 0.9.0
-- The update grants is_anonymous_guest to PUBLIC. The application has already granted it to one role.
GRANT EXECUTE ON FUNCTION community_core.is_anonymous_guest TO pg_monitor;
ALTER EXTENSION community_core UPDATE;
SELECT test.holds(has_function_privilege('public', 'community_core.is_anonymous_guest()', 'EXECUTE'));
SELECT test.holds(initprivs::text !~ 'pg_monitor', 'a dump carries the own grant')
FROM pg_init_privs WHERE objoid = 'community_core.is_anonymous_guest'::regproc;

ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO pg_monitor;
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT test.holds(NOT has_table_privilege('pg_monitor', 'community_core.deferred_work', 'SELECT, INSERT'));
SELECT test.equal(count(*), 0) FROM pg_init_privs WHERE objoid = 'community_core.deferred_work'::regclass AND initprivs::text ~ 'pg_monitor';

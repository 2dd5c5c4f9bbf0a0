-- modules: tenancy
-- slow
GRANT SELECT ON tenancy.customers TO anon;
REVOKE DELETE ON tenancy.revenue FROM authenticated;
\ir ../restore_under_defaults.sql

\setenv RESTORE 'psql -qX -d "$d" -c "SET client_min_messages = error" -c "SET community_core.modules = tenancy" -c "CREATE EXTENSION community_core" -c "DROP SCHEMA tenancy, tenancy_private CASCADE"; pg_dump -n tenancy -n tenancy_private | psql -qX -o /dev/null -d "$d"'
\setenv SCHEMAS ^tenancy
\set differences `:restore`
SELECT test.equal(:'differences', '');

-- A dump may replace a view or function that has its grants already.
ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO anon, authenticated;
SET check_function_bodies = off;
SET row_security = off;
SELECT pg_get_functiondef('tenancy.current_organization_id'::regproc) \gexec
SELECT test.holds(has_function_privilege('authenticated', 'tenancy.current_organization_id'::regproc, 'EXECUTE'), 'a replaced function keeps its grants');

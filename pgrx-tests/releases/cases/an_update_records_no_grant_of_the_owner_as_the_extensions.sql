-- release: 0.12.0
-- slow
-- The owner has granted everything in the extension's schema to pg_monitor, also by default, and has
-- revoked a function from authenticated.
\set modules none
\ir ../../support/only_modules.sql
GRANT USAGE ON SCHEMA community_core TO pg_monitor;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO pg_monitor;
GRANT SELECT ON ALL TABLES IN SCHEMA community_core TO pg_monitor;
GRANT SELECT ON ALL SEQUENCES IN SCHEMA community_core TO pg_monitor;
ALTER DEFAULT PRIVILEGES GRANT EXECUTE ON FUNCTIONS TO pg_monitor;
ALTER EXTENSION community_core UPDATE TO '0.13.0';
SELECT test.holds(count(*) >= 4, 'the update to 0.13.0 recorded the role') FROM pg_init_privs WHERE initprivs::text ~ 'pg_monitor' AND privtype = 'e';
REVOKE EXECUTE ON FUNCTION community_core.signup_name FROM authenticated;
ALTER EXTENSION community_core UPDATE;
SELECT test.holds(has_function_privilege('pg_monitor', 'community_core.signup_name(jsonb)', 'EXECUTE'), 'the grant stays'),
       test.holds(NOT has_function_privilege('authenticated', 'community_core.signup_name(jsonb)', 'EXECUTE'), 'the revocation stays');

CREATE VIEW test.initial AS
SELECT pg_describe_object(classoid, objoid, objsubid), ARRAY(SELECT unnest(initprivs)::text ORDER BY 1) FROM pg_init_privs
WHERE privtype = 'e' AND pg_describe_object(classoid, objoid, objsubid) ~ 'community_core';
CREATE TABLE test.updated AS TABLE test.initial;
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM pg_monitor;
DROP SCHEMA community_core CASCADE;
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT test.equal(string_agg(differing::text, ' '), NULL)
FROM ((TABLE test.initial EXCEPT TABLE test.updated) UNION ALL (TABLE test.updated EXCEPT TABLE test.initial)) AS differing;

-- modules: none
-- slow
-- The owner is no superuser, and forced row-level security hides all rows of consent_preferences from that role.
\ir ../../../support/race.sql
SET client_min_messages = error;
SELECT 'owner_' || current_database() AS owner \gset
CREATE ROLE :"owner";
ALTER DATABASE :"DBNAME" OWNER TO :"owner";
SELECT community_core.migrate_modules();
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1));
SET ROLE :"owner";
CREATE SCHEMA app CREATE TABLE consent_preferences (user_id uuid, category text, withdrawn_at timestamptz);
ALTER TABLE app.consent_preferences ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
RESET ROLE;
CREATE VIEW test.has_policies AS SELECT EXISTS (SELECT FROM pg_policies WHERE schemaname = 'app' AND 'authenticated' = ANY (roles));

-- An empty table is only reported, even if it has rows at a later repair.
BEGIN;
SELECT community_core.install_module('founders', 'app');
INSERT INTO app.consent_preferences VALUES (test.id(1), 'messaging', now());
SET CONSTRAINTS ALL IMMEDIATE;
SELECT community_core.install_module('founders', 'app');
SELECT test.holds((TABLE test.has_policies), 'members have access');
SELECT test.holds(bool_and(level = 'warn' AND detail ~ 'same migration withholds access on a database with rows'))
FROM community_core.status() WHERE check_name = 'module_access';
ROLLBACK;

-- The first row is committed while the installation waits, and its snapshot does not show that row.
SELECT test.dblink_exec('other', $$SET default_transaction_isolation = 'repeatable read'; SET client_min_messages = error$$);
CALL test.race($$INSERT INTO app.consent_preferences VALUES (test.id(1), 'messaging', now())$$,
               $$SELECT community_core.install_module('founders', 'app')$$);
SELECT test.equal(error, NULL) FROM test.other;
SELECT test.holds(NOT (TABLE test.has_policies), 'members have no access');
SELECT community_core.set_option('app.consent_preferences', 'module_access', 'trusted');
SELECT test.holds((TABLE test.has_policies), 'members have access after the confirmation');

REASSIGN OWNED BY :"owner" TO CURRENT_USER;
DROP OWNED BY :"owner";
DROP ROLE :"owner";

-- modules: none
-- slow
-- An application's profiles have a role, but no organization and no other column of their own. The
-- table opens at once, and anybody can then become an admin in it.
SET search_path = public, community_core;
SELECT install_module('identity');
CREATE TABLE profiles (id uuid PRIMARY KEY, role text NOT NULL DEFAULT 'member');
SELECT test.equal(count(*), 1, 'warnings of the plan')
FROM plan_module('tenancy', 'public') WHERE effect = 'warn' AND detail ~ 'anybody can get the role admin';

SELECT install_module('tenancy', 'public');
CREATE VIEW test.warnings AS SELECT * FROM status() WHERE check_name = 'module_access' AND level <> 'ok';
SELECT test.holds(min(detail) ~ 'anybody can get the role admin') FROM test.warnings;
SELECT hint FROM test.warnings \gexec
SELECT test.equal(count(*), 0, 'warnings after the hint') FROM test.warnings;
SELECT test.equal(has_function_privilege('authenticated', 'create_organization'::regproc, 'EXECUTE'), false);

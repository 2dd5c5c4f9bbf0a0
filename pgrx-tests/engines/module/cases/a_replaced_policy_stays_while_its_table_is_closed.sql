-- modules: none
-- slow
SET client_min_messages = error;
SELECT community_core.install_module('identity');
CREATE TABLE linkups (id uuid PRIMARY KEY, wave integer);
CREATE TABLE linkup_invites (id uuid PRIMARY KEY, linkup_id uuid, invited_user_id uuid);
ALTER TABLE linkups ENABLE ROW LEVEL SECURITY;
GRANT SELECT ON linkups TO authenticated;
CREATE POLICY linkups_select_member ON linkups FOR SELECT USING (id IN (SELECT linkup_id FROM linkup_invites WHERE invited_user_id = auth.uid()));
CREATE VIEW test.author AS
SELECT CASE WHEN qual ~ 'my_linkup_ids' THEN 'module' ELSE 'application' END FROM pg_policies WHERE policyname = 'linkups_select_member';

SELECT test.equal(string_agg(effect, ' '), 'omit') FROM community_core.plan_module('linkup', 'public') WHERE name ~ 'linkups_select_member';
SELECT community_core.install_module('linkup', 'public');
SELECT community_core.install_module('linkup', 'public');
SELECT test.equal((TABLE test.author), 'application');
SELECT test.be(1);
SELECT test.equal(count(*), 0, 'the policy does not recurse') FROM linkups;
SELECT test.be('none');
SELECT community_core.set_option('linkups', 'module_access', 'on');
SELECT test.equal((TABLE test.author), 'module');
SELECT community_core.set_option('linkups', 'module_access', 'off');
SELECT test.equal((TABLE test.author), 'application');

SELECT community_core.set_option('linkups', 'module_access', 'on');
CREATE POLICY stricter ON linkups FOR SELECT USING (wave = 1);
SELECT community_core.set_option('linkups', 'module_access', 'off');
SELECT test.equal((TABLE test.author), NULL, 'a later policy of the application is not widened');
SELECT community_core.remove_module('public');
SELECT test.equal((TABLE test.author), 'application');

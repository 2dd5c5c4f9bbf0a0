-- modules: none
-- slow
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 2) n;
CREATE SCHEMA "My App";
SET search_path = "My App";
CREATE TABLE organizations (id uuid PRIMARY KEY, name text, slug text);
INSERT INTO organizations VALUES (test.id(1), 'Acme', 'acme');
CREATE TABLE profiles (id uuid PRIMARY KEY, organization_id uuid, role text, locale text);
INSERT INTO profiles VALUES (test.id(1), test.id(1), 'admin'), (test.id(2), test.id(1), 'member');
ALTER TABLE profiles ENABLE ROW LEVEL SECURITY;
CREATE VIEW profiles_of_caller AS SELECT organization_id, role FROM profiles WHERE id = auth.uid();
GRANT SELECT ON profiles, profiles_of_caller TO authenticated;
CREATE POLICY "Users can view profiles in org" ON profiles FOR SELECT
    USING (EXISTS (SELECT FROM profiles_of_caller c WHERE c.organization_id = profiles.organization_id));
CREATE POLICY "Admins can manage profiles" ON profiles
    USING (organization_id IN (SELECT organization_id FROM profiles WHERE id = auth.uid() AND role = 'admin'));
CREATE VIEW test.policies AS SELECT string_agg(left(policyname, 5), ' ' ORDER BY policyname) FROM pg_policies WHERE policyname ~ ' can ';

ALTER VIEW profiles_of_caller SET (security_invoker = on);
SELECT test.equal(count(*), 2, 'the view recurses too') FROM community_core.plan_module('tenancy', 'My App') WHERE kind = 'superseded';
ALTER VIEW profiles_of_caller RESET (security_invoker);

SELECT community_core.install_module('tenancy', 'My App');
SELECT test.equal((TABLE test.policies), 'Users');
SELECT test.be(2);
SELECT test.equal(count(*), 2) FROM profiles;
SELECT test.be('none');
SELECT community_core.set_option('profiles', 'module_access', 'on');
SELECT test.equal((TABLE test.policies), NULL);
SELECT community_core.set_option('profiles', 'module_access', 'off');
SELECT test.equal((TABLE test.policies), 'Users');
SELECT community_core.remove_module('My App');
SELECT test.equal((TABLE test.policies), 'Admin Users');

-- modules: none
-- slow
-- Ada (1) and Ben (2) work for Acme. The application's policy shows each only their own profile.
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
CREATE SCHEMA crm;
SET search_path = crm;
CREATE TABLE organizations (id uuid PRIMARY KEY, name text NOT NULL, slug text NOT NULL);
CREATE TABLE profiles (id uuid PRIMARY KEY, organization_id uuid, role text NOT NULL, full_name text);
INSERT INTO organizations VALUES (test.id(1), 'Acme', 'acme');
INSERT INTO profiles VALUES (test.id(1), test.id(1), 'admin', 'Ada'), (test.id(2), test.id(1), 'member', 'Ben');
ALTER TABLE profiles ADD email text NOT NULL DEFAULT '', ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON profiles FOR SELECT USING (id = auth.uid());
SELECT community_core.install_module('tenancy', 'crm');

SELECT test.be(2);
SELECT test.fails('SELECT colleagues()', '42501');
SELECT test.be('none');
SELECT community_core.set_option('profiles', 'module_access', 'on');
SELECT test.be(2);
SELECT test.equal(array_agg(full_name ORDER BY full_name), '{Ada,Ben}') FROM colleagues();

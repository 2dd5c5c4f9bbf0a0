-- modules: none
-- slow
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 3) n;
CREATE SCHEMA "My App";
SET search_path = "My App";
CREATE TABLE organizations (id uuid PRIMARY KEY, name text, slug text);
INSERT INTO organizations VALUES (test.id(1), 'Acme', 'acme');
CREATE TABLE profiles (id uuid PRIMARY KEY, organization_id uuid, role text CHECK (role IN ('admin', 'member', 'viewer', 'unused')), phone text);
INSERT INTO profiles VALUES (test.id(1), test.id(1), 'admin'), (test.id(2), test.id(1), 'member'), (test.id(3), test.id(1), 'viewer');
SELECT test.equal(count(*), 1) FROM community_core.plan_module('tenancy', 'My App') WHERE effect = 'warn' AND detail ~ 'anybody can get the role admin';
SELECT community_core.install_module('tenancy', 'My App');
SELECT community_core.set_option('profiles', 'module_access', 'trusted');

CREATE VIEW test.writers AS
SELECT array_agg(proname::text ORDER BY proname) AS names FROM pg_proc
WHERE pronamespace = '"My App"'::regnamespace AND prosecdef AND provolatile = 'v' AND has_function_privilege('authenticated', oid, 'EXECUTE');
SELECT test.equal(names, '{invite_member}', 'only the writer of invitations stays') FROM test.writers;
SELECT community_core.set_option('profiles', 'module_access', 'on');
SELECT test.equal(cardinality(names), 8) FROM test.writers;
SELECT community_core.set_option('organizations', 'module_access', 'off');
SELECT test.holds(NOT names && '{create_organization,close_organization}') FROM test.writers;

SELECT test.equal(string_agg(role, ' ' ORDER BY role), 'admin member viewer') FROM organization_members;
SELECT set_member_role(test.id(2), 'unused');
SET session_replication_role = replica;
DELETE FROM organization_members WHERE role = 'viewer';
RESET session_replication_role;
SELECT hint, test.equal(value, 1), test.holds(detail ~ 'viewer') FROM community_core.status() WHERE check_name = 'adopted_rows' \gset
:hint;
SELECT test.equal(count(*), 1, 'the unchanged hint gives nobody a role') FROM profiles WHERE role = 'viewer';
SELECT test.equal(count(*), 3) FROM organization_members;
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'adopted_rows';

-- That hint would also reset a narrowed policy, so it is then only offered in a comment.
SET session_replication_role = replica;
DELETE FROM organization_members WHERE role = 'viewer';
RESET session_replication_role;
SELECT format('ALTER POLICY %I ON customers USING (false)', policyname) FROM pg_policies WHERE tablename = 'customers' AND qual IS NOT NULL \gexec
SELECT hint FROM community_core.status() WHERE check_name = 'adopted_rows' \gset
:hint;
SELECT test.equal(bool_and(qual = 'false'), true, 'the policies stay narrow') FROM pg_policies WHERE tablename = 'customers';
SELECT substring(:'hint' FROM '/\* .*: (SELECT .*) \*/') \gexec
SELECT test.equal(count(*), 3, 'memberships after the offered call') FROM organization_members;

-- modules: none
-- slow
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 4) n;
CREATE SCHEMA "My App";
SET search_path = "My App";
CREATE TABLE organizations (id uuid PRIMARY KEY, name text, slug text);
INSERT INTO organizations VALUES (test.id(1), 'Acme', 'acme');
CREATE TABLE profiles (id uuid PRIMARY KEY, role text NOT NULL DEFAULT 'member');
INSERT INTO profiles VALUES (test.id(1), 'admin'), (test.id(2), 'member'), (test.id(3), 'viewer'), (test.id(4), 'owner''s guest');

-- Without organizations, these are the site's own roles, and founding an organization would make anybody its admin.
SELECT test.fails($$SELECT community_core.install_module('tenancy', 'My App')$$, '23514', 'profiles_role_check');

ALTER TABLE profiles ADD organization_id uuid;
UPDATE profiles SET organization_id = test.id(1);
SELECT test.equal(count(*), 0) FROM community_core.plan_module('tenancy', 'My App') WHERE effect = 'stop';
SELECT community_core.install_module('tenancy', 'My App');
SELECT test.equal(string_agg(role, ', ' ORDER BY id), 'admin, member, viewer, owner''s guest') FROM profiles;
SELECT test.equal(string_agg(role, ' ' ORDER BY role), 'admin member owner''s guest viewer') FROM organization_members;
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'adopted_rows';
SELECT test.equal(count(*), 0) FROM community_core.verify_module('My App');
UPDATE profiles SET full_name = 'Cy' WHERE role = 'viewer';
SELECT test.fails($$UPDATE profiles SET role = 'chief' WHERE role = 'viewer'$$, '23514', 'must be one of');

BEGIN;
UPDATE organization_members SET joined_at = '2000-01-01' WHERE role = 'viewer';
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(1);
SELECT test.holds((SELECT hint FROM check_admins()) ~ user_id::text, 'a member is suggested before a viewer')
FROM organization_members WHERE role = 'member';
ROLLBACK;
SELECT test.be(1);
INSERT INTO revenue (amount, date) VALUES (900, '2026-02-01');
SELECT remove_member(test.id(3)), set_member_role(test.id(2), 'viewer'), invite_member('5@example.org', 'viewer');
SELECT test.fails($$SELECT set_member_role(test.id(2), 'chief')$$, '23514');
SELECT test.be(3);
SELECT test.equal(count(*), 0, 'a removed viewer reads no revenue') FROM revenue;
SELECT test.be('service_role');
UPDATE profiles SET organization_id = test.id(1), role = 'viewer' WHERE id = test.id(3);
SELECT test.equal(count(*), 2) FROM organization_members WHERE role = 'viewer';
SELECT test.be('none');

-- A repair restores a dropped CHECK with all roles.
ALTER TABLE organization_members DROP CONSTRAINT organization_members_role_check;
SELECT community_core.install_module('tenancy', 'My App');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('My App');

SELECT community_core.remove_module('My App');
SELECT test.equal(count(*), 0) FROM pg_constraint WHERE conname = 'profiles_role_check';

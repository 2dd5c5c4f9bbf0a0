-- modules: none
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
SELECT test.equal(string_agg(role, ' ' ORDER BY role), 'admin member') FROM organization_members;
SELECT test.equal(sum(value), 2) FROM community_core.status() WHERE check_name = 'adopted_rows';
SELECT test.equal(count(*), 0) FROM community_core.verify_module('My App');
UPDATE profiles SET full_name = 'Cy' WHERE role = 'viewer';
SELECT test.fails($$UPDATE profiles SET role = 'chief' WHERE role = 'viewer'$$, '23514', 'must be one of');

SELECT community_core.remove_module('My App');
SELECT test.equal(count(*), 0) FROM pg_constraint WHERE conname = 'profiles_role_check';

-- modules: none
-- slow
-- Memberships allow the role owner by a CHECK, and invitations have the role guest without one. Profiles have no role.
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 2) n;
CREATE SCHEMA app;
SET search_path = app;
CREATE TABLE profiles (id uuid PRIMARY KEY, email text);
INSERT INTO profiles SELECT id, email FROM auth.users;
CREATE TABLE organizations (id uuid PRIMARY KEY, name text, slug text);
INSERT INTO organizations VALUES (test.id(1), 'First', 'first'), (test.id(2), 'Second', 'second');
CREATE TABLE organization_members (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), organization_id uuid, user_id uuid,
                                   role text CHECK (role IN ('owner', 'admin', 'member')));
CREATE TABLE organization_invitations (id uuid PRIMARY KEY, organization_id uuid, email text, role text, expires_at timestamptz);
INSERT INTO organization_invitations VALUES (test.id(1), test.id(1), '3@example.org', 'guest', now());

SELECT test.equal(string_agg(effect || ' ' || relation, ', ' ORDER BY relation), 'warn organization_invitations, warn organization_members')
FROM community_core.plan_module('tenancy', 'app') WHERE effect = 'stop' OR detail ~ 'only admin counts as an administrator';

CREATE PROCEDURE test.adopt() LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.install_module('tenancy', 'app');
    PERFORM test.equal(ARRAY(SELECT DISTINCT unnest(roles) ORDER BY 1), '{admin,guest,member,owner}', name)
    FROM unnest('{profiles, organization_members, organization_invitations}'::text[]) AS name LEFT JOIN app_private.role_checks(name) ON true;
    PERFORM test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module('app') v;

    INSERT INTO organization_members (organization_id, user_id, role) VALUES (test.id(2), test.id(2), 'owner');
    PERFORM test.equal(role, 'owner') FROM profiles WHERE id = test.id(2);
    PERFORM test.fails($q$UPDATE profiles SET role = 'chief'$q$, '23514');
    PERFORM test.be(2);
    PERFORM test.equal(administered_organization_id(), NULL, 'an owner is no administrator');
    ROLLBACK;
END $$;
CALL test.adopt();

-- The same without any CHECK, if a row has the role.
ALTER TABLE organization_members DROP CONSTRAINT organization_members_role_check;
INSERT INTO organization_members (organization_id, user_id, role) VALUES (test.id(1), test.id(1), 'owner');
CALL test.adopt();

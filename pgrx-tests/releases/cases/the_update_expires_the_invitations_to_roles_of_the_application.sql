-- release: 0.8.0
-- Under 0.8.0, an admin and the server have sent invitations with the application's role superadmin.
\set modules tenancy
\ir ../../support/fewer_modules.sql
SELECT tenancy_private.allow_roles('{viewer, superadmin}');
INSERT INTO auth.users (id, email) VALUES (test.id(5001), 'sender@example.org');
SELECT test.be(5001);
SELECT id AS mill FROM tenancy.create_organization('Mill', 'mill') \gset
SELECT tenancy.invite_member(role || '@example.org', role) FROM unnest('{admin, member, viewer, superadmin}'::text[]) AS role;
SELECT tenancy.invite_member(name || '@example.org', 'superadmin') FROM unnest('{accepted, old}'::text[]) AS name;
SELECT test.be('none');
SELECT tenancy.invite_member('server@example.org', 'superadmin', :'mill');
UPDATE tenancy.organization_invitations SET accepted_at = now() WHERE email = 'accepted@example.org';
UPDATE tenancy.organization_invitations SET expires_at = '2020-01-01' WHERE email = 'old@example.org';
CREATE VIEW test.expired AS
SELECT string_agg(split_part(email, '@', 1), ' ' ORDER BY email) AS names
FROM tenancy.organization_invitations WHERE organization_id = :'mill' AND expires_at <= now();

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING[^\n]*expired 1 of the open invitations' AND :'said' !~ 'ERROR', :'said');
SELECT test.equal(names, 'old superadmin') FROM test.expired;

SELECT test.be('service_role', test.id(5001));
SELECT tenancy.invite_member('superadmin@example.org', 'superadmin', :'mill');
SELECT test.be('none');
SELECT community_core.install_module('tenancy');
SELECT test.equal(names, 'old', 'the server renews an invitation, and a repair keeps it') FROM test.expired;

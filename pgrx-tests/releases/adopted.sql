-- The stored releases since 0.10.0 have this adoption. Both tables decide who has access, and only
-- one is confirmed, so the module still withholds its access from the application's roles.
CREATE SCHEMA agency;
CREATE TABLE agency.organizations (id uuid PRIMARY KEY, name text NOT NULL, slug text NOT NULL UNIQUE, closed_at timestamptz);
CREATE TABLE agency.organization_invitations (id uuid PRIMARY KEY, organization_id uuid NOT NULL, email text NOT NULL,
                                              role text NOT NULL, revoked_at timestamptz);
INSERT INTO agency.organizations VALUES (md5('kiln')::uuid, 'Kiln', 'kiln');
INSERT INTO agency.organization_invitations VALUES (md5('invitation')::uuid, md5('kiln')::uuid, 'ben@example.org', 'admin', now());
SELECT community_core.install_module('tenancy', 'agency');
SELECT community_core.set_option('agency.organizations', 'module_access', 'trusted');

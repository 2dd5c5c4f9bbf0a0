-- modules: all
-- With all modules installed, a migration changes column types of auth.users and adds columns. The
-- same session updates an account before and after it.
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
INSERT INTO tenancy.profiles (id) VALUES (test.id(1));
INSERT INTO tenancy.organizations (id, name, slug) VALUES (test.id(8), 'Acme', 'acme');
INSERT INTO tenancy.organization_invitations (id, organization_id, email) VALUES (test.id(9), test.id(8), 'bob@example.org');
-- The session now has plans for the old type.
UPDATE auth.users SET email = 'king@example.org';
SELECT test.fails('SELECT tenancy.accept_invitation(test.id(9))', '42501');
ALTER TABLE auth.users ALTER email TYPE varchar(255), ALTER created_at TYPE timestamptz(3), ALTER deleted_at TYPE timestamptz(3),
    ADD is_anonymous boolean NOT NULL DEFAULT false, ADD instance_id uuid DEFAULT gen_random_uuid();
SELECT test.fails('SELECT tenancy.accept_invitation(test.id(9))', '42501');
UPDATE auth.users SET email = 'low@example.org';
SELECT test.equal(email::text, 'low@example.org') FROM tenancy.profiles;

UPDATE tenancy.profiles SET email = 'work@example.org';
UPDATE auth.users SET is_anonymous = true;
UPDATE auth.users SET email = NULL;
SELECT test.equal(email::text, 'work@example.org', 'only a new address is copied') FROM tenancy.profiles;
DELETE FROM auth.users;

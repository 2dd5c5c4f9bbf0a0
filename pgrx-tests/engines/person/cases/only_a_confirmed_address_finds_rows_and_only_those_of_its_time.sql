-- modules: tenancy
-- An organization invites five addresses, whose accounts have not confirmed them, or change them
-- before or after the invitation. The accounts are exported and then deleted.
ALTER TABLE auth.users ADD email_confirmed_at timestamptz DEFAULT now();
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 6) n;
UPDATE auth.users SET email_confirmed_at = NULL WHERE id = test.id(2);
UPDATE auth.users SET email = 'new3@example.org' WHERE id = test.id(3);
SELECT test.be(1);
SELECT tenancy.create_organization('Acme', 'acme');
SELECT tenancy.invite_member(n || '@example.org') FROM generate_series(2, 6) n;
SELECT test.be(6);
SELECT tenancy.accept_invitation(invitation_id) FROM tenancy.my_invitations();
SELECT tenancy.remove_member(auth.uid());
SELECT test.be('none');
UPDATE auth.users SET email = 'new' || email WHERE id >= test.id(4);
INSERT INTO auth.users (id, email) VALUES (test.id(7), '4@example.org');
SELECT test.equal(count(*), 0, 'a former organization') FROM tenancy.organization_invitations WHERE email LIKE 'new%';

-- 2 never confirmed the address, 3 had given it up before the invitation, and that of 4 has a new holder.
SELECT test.equal(array_agg(n ORDER BY n), '{5,6,7}', 'people whose export has an invitation')
FROM generate_series(2, 7) n, community_core.export_person(test.id(n))
WHERE table_name = 'tenancy.organization_invitations';
DELETE FROM auth.users WHERE id BETWEEN test.id(2) AND test.id(6);
SELECT test.equal(string_agg(left(email, 1), '' ORDER BY email), '234', 'first digit of each address still invited') FROM tenancy.organization_invitations;
SELECT test.equal(count(*), 0, 'former addresses still stored') FROM tenancy_private.former_identifiers;

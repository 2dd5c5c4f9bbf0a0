-- modules: tenancy
-- Acme has invited both the old and the new email address of a member, and another organization has
-- invited the old one. The member is removed from Acme.
SET search_path = tenancy;
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org'), (test.id(2), 'old@example.org');
SELECT test.be(1);
SELECT create_organization('Other', 'other'), invite_member('old@example.org');
SELECT id AS acme FROM create_organization('Acme', 'acme') \gset
SELECT invite_member(address, 'admin', :'acme') FROM unnest('{old@example.org,ben@bücher.example,cleo@example.org}'::text[]) AS address;
SELECT test.be('none');
SELECT ensure_profile(test.id(2));
INSERT INTO organization_members (organization_id, user_id) VALUES (:'acme', test.id(2));
UPDATE auth.users SET email = 'Ben@xn--bcher-kva.example' WHERE id = test.id(2);
SELECT test.be(1), remove_member(test.id(2), :'acme'), test.be('none');
SELECT test.equal(string_agg(slug || ' ' || email, ', ' ORDER BY slug), 'acme cleo@example.org, other old@example.org')
FROM organization_invitations JOIN organizations o ON o.id = organization_id;

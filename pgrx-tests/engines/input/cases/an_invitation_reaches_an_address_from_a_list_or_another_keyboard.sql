-- modules: tenancy
-- An organization's owner invites the same address five times: with East Asian punctuation, with a
-- trailing separator and as a mailto link.
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org'), (test.id(2), 'esi@example.org');
SELECT test.be(1);
SELECT tenancy.create_organization('Acme', 'acme');
SELECT tenancy.invite_member(typed)
FROM unnest(ARRAY['esi＠example。org', 'esi@example｡org｡', 'esi@example.org, ', 'Esi <esi@example.org>;', 'Mailto:esi@example.org?subject=hi']) typed;
SELECT test.equal(string_agg(email, ' '), 'esi@example.org') FROM tenancy.organization_invitations;
SELECT test.fails($$SELECT tenancy.invite_member('esi@example.org; bo@example.org;')$$, '23514', 'one e-mail address');
SELECT test.be(2);
SELECT test.equal(count(*), 1, 'invitations that the invitee sees') FROM tenancy.my_invitations();

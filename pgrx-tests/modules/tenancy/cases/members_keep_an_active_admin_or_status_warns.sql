-- modules: tenancy
-- An organization has a member and two admins, one of whose accounts is soft-deleted. The active
-- admin tries to leave, step down or hand over, or is removed by the server.
\ir ../../../support/consequences/table.sql
SET search_path = tenancy;
INSERT INTO organizations (id, name, slug) VALUES (test.id(10), 'Dock', 'dock');
INSERT INTO profiles (id, organization_id, role)
VALUES (test.id(1), test.id(10), 'admin'), (test.id(2), test.id(10), 'admin'), (test.id(3), test.id(10), 'member');
SELECT invite_member('p4@example.org', 'member', test.id(10)), invite_member('p5@example.org', 'admin', test.id(10));
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2);
\set close 'UPDATE auth.users SET deleted_at = now() WHERE id = test.id(1); '
\set accept 'SELECT accept_invitation(invitation_id) FROM my_invitations(); '

INSERT INTO test.things VALUES
    ('admins', $$SELECT test.number(user_id) FROM organization_members WHERE role = 'admin'$$),
    ('status', 'SELECT level FROM check_admins()');
INSERT INTO test.causes VALUES
    ('SELECT test.be(1), remove_member(test.id(1))', '23514'),
    ($$SELECT test.be(1), set_member_role(test.id(1), 'member')$$, '23514'),
    ('SELECT test.be(1), hand_over_organization(test.id(2))', '23514'),
    ('SELECT test.be(1), hand_over_organization(test.id(3))', '2 3 | -'),
    ('SELECT test.be(1), remove_member(test.id(2))', '1 | -'),
    ('SELECT test.be(1), remove_member(test.id(3)), remove_member(test.id(1))', '2 | -'),
    ('SELECT hand_over_organization(test.id(3))', '3 | -'),
    ('SELECT remove_member(test.id(1))', '2 | warn'),
    ('DELETE FROM auth.users WHERE id = test.id(1)', '2 | warn'),
    (:'close' || 'SELECT test.be(3), remove_member(test.id(3))', '1 2 | -'),
    (:'close' || 'SELECT test.be(4); ' || :'accept', '23514'),
    ('DELETE FROM organization_members; SELECT test.be(4); ' || :'accept', '23514'),
    ('DELETE FROM organization_members; SELECT test.be(5); ' || :'accept' || 'SELECT test.be(4); ' || :'accept', '5 | -');
CALL test.check_causes();

:close
SELECT hint FROM community_core.status() WHERE check_name = 'organization_admin' \gset
:hint;
SELECT test.equal(count(*), 1, 'the unchanged hint promotes nobody') FROM check_admins();
SELECT substring(:'hint' FROM ': (.*;)') \gexec
SELECT test.equal(count(*), 0, 'warnings after a member is promoted') FROM check_admins();

-- modules: tenancy
-- The functions that manage an organization's members are each called by its admin, by the service
-- and by an ordinary member. Then various callers read colleagues().
\ir ../../../support/consequences/table.sql
SET search_path = tenancy;
-- Person 1 is the admin of organization 11, and 4 of 12. Person 3 belongs to both and works in 12.
INSERT INTO organizations (id, name, slug) VALUES (test.id(11), 'A', 'a'), (test.id(12), 'B', 'b');
INSERT INTO profiles (id, organization_id, role)
VALUES (test.id(1), test.id(11), 'admin'), (test.id(2), test.id(11), 'member'), (test.id(4), test.id(12), 'admin'), (test.id(3), test.id(12), 'member');
INSERT INTO organization_members (organization_id, user_id) VALUES (test.id(11), test.id(3));
INSERT INTO test.things VALUES
    ('admins', $$SELECT test.number(user_id) FROM organization_members WHERE organization_id = test.id(11) AND role = 'admin'$$),
    ('members', $$SELECT test.number(user_id) FROM organization_members WHERE organization_id = test.id(11) AND role = 'member'$$),
    ('invitations', $$SELECT test.number(organization_id) FROM organization_invitations$$);
INSERT INTO test.causes
SELECT format('SELECT %s; SELECT %s', caller, call), expected
FROM (VALUES
    ($$set_member_role(test.id(2), 'admin')$$,                    '1 2 | 3 | -',  NULL),
    ($$set_member_role(test.id(3), 'admin', test.id(11))$$,       '1 3 | 2 | -',  NULL),
    ($$set_member_role(test.id(1), 'member')$$,                   '23514',        NULL),
    ($$set_member_role(test.id(6), 'admin')$$,                    '42501',        '22023'),
    ($$set_member_role(test.id(2), 'admin', test.id(13))$$,       '42501',        '23503'),
    ($$remove_member(test.id(3))$$,                               '1 | 2 | -',    '22023'),
    ($$remove_member(test.id(3), test.id(11))$$,                  '1 | 2 | -',    NULL),
    ($$remove_member(test.id(3), test.id(12))$$,                  '42501',        '1 | 2 3 | -'),
    ($$hand_over_organization(test.id(2))$$,                      '2 | 1 3 | -',  NULL),
    ($$set_member_role(test.id(2), 'admin'), hand_over_organization(test.id(3), test.id(11))$$, '2 3 | 1 | -', '22023'),
    ($$invite_member('p5@example.org')$$,                         '1 | 2 3 | 11', '22023'),
    ($$invite_member('p5@example.org', 'member', test.id(11))$$,  '1 | 2 3 | 11', NULL),
    ($$close_organization('a')$$,                                 '- | - | -',    NULL)
) AS calls (call, as_admin, as_server),
LATERAL (VALUES ('test.be(1)', as_admin), ($$test.be('service_role')$$, coalesce(as_server, as_admin)), ('test.be(2)', '42501'),
                ($$test.be(2), set_config('role', 'none', false)$$, '42501')) AS callers (caller, expected);
CALL test.check_causes();

SELECT test.be(2);
SELECT test.equal(count(*), 0, 'the policy of profiles stays') FROM profiles WHERE id = test.id(3);
SELECT test.equal(max(full_name || ' ' || avatar_url), 'P3 https://example.org/3') FROM colleagues() WHERE user_id = test.id(3);
SELECT test.equal(count(*), 3, 'members of organization 11') FROM colleagues();
SELECT test.equal(count(*), 0, 'another organization') FROM colleagues(test.id(12));
SELECT test.be(5);
SELECT test.equal(count(*), 0, 'a stranger') FROM colleagues(test.id(11));
SELECT test.be('service_role');
SELECT test.equal(count(*), 2, 'members of organization 12') FROM colleagues(test.id(12));

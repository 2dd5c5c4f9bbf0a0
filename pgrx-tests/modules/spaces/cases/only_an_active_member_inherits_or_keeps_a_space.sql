-- modules: spaces
-- slow
\ir ../../../support/consequences/table.sql
\ir ../../../support/race.sql
SET search_path = spaces;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id, role) VALUES (test.id(10), test.id(2), 'moderator'), (test.id(10), test.id(3), 'member');
\set delete 'DELETE FROM auth.users WHERE id = test.id(1); '
\set share 'SELECT set_member_role(test.id(10), test.id(2), ''owner''); '

INSERT INTO test.things VALUES
    ('owners', $$SELECT test.number(profile_id) FROM space_members WHERE role = 'owner'$$),
    ('status', 'SELECT level FROM check_owners()');
INSERT INTO test.causes
SELECT earlier || deactivation || later, expected
FROM (VALUES
    ($$SELECT sanction(test.id(2), 'shadow_ban', 'Spam', test.id(10)); $$),
    ($$SELECT sanction(test.id(2), 'shadow_ban', 'Spam'); $$),
    ($$SELECT sanction(test.id(2), 'site_ban', 'Spam'); $$),
    ('UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2); ')) AS ways (deactivation), (VALUES
    ('', :'delete', '3 | -'),
    ('', 'DELETE FROM sanctions; UPDATE auth.users SET deleted_at = NULL; ' || :'delete', '2 | -'),
    ('SELECT remove_member(test.id(10), test.id(3)); ', :'delete', '- | warn'),
    (:'share', :'delete', '2 3 | -'),
    (:'share', 'SELECT test.be(1), leave_space(test.id(10))', '23514'),
    (:'share', $$SELECT test.be(1), set_member_role(test.id(10), test.id(1), 'member')$$, '23514'),
    (:'share', $$SELECT sanction(test.id(1), 'space_ban', 'Spam', test.id(10))$$, '2 | warn')) AS stories (earlier, later, expected);
INSERT INTO test.causes VALUES ('UPDATE auth.users SET deleted_at = now()', '1 | -');
CALL test.check_causes();

-- The first heir is banned while the owner's account is being deleted.
CALL test.race($$SELECT sanction(test.id(2), 'shadow_ban', 'Spam', test.id(10))$$, :'delete');
SELECT test.equal(array_agg(test.number(profile_id)), '{3}') FROM space_members WHERE role = 'owner';

INSERT INTO space_members (space_id, profile_id) VALUES (test.id(10), test.id(4));
SELECT sanction(test.id(3), 'site_ban', 'Spam');
SELECT hint FROM community_core.status() WHERE check_name = 'space_owner' \gset
:hint;
SELECT test.equal(count(*), 1, 'the unchanged hint promotes nobody') FROM check_owners();
SELECT substring(:'hint' FROM ': (.*;)') \gexec
SELECT test.equal(count(*), 0) FROM check_owners();

DELETE FROM auth.users WHERE id IN (test.id(3), test.id(4));
SELECT substring(hint FROM ': (.*;)') AS removal FROM check_owners() \gset
:removal
SELECT test.equal(count(*), 0) FROM check_owners();

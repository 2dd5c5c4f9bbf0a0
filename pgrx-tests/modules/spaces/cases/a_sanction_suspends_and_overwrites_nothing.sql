-- modules: spaces
-- slow
\ir ../../../support/consequences/table.sql
SET search_path = spaces;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id, role)
VALUES (test.id(10), test.id(2), 'moderator'), (test.id(10), test.id(3), 'owner'), (test.id(10), test.id(4), 'moderator'), (test.id(10), test.id(5), 'member');
\set ban 'SELECT sanction(test.id(n), ''space_ban'', ''Wrong'', test.id(10), now() + ''1 day'') FROM generate_series(2, 3) n; '
\set reverse 'SELECT reverse_sanction(id) FROM sanctions WHERE type = ''space_ban''; '
\set expire 'SET LOCAL session_replication_role = replica; UPDATE sanctions SET created_at = now() - interval ''1 day'', expires_at = now() WHERE type = ''space_ban''; SET LOCAL session_replication_role = origin; SELECT expire_sanctions(); '

INSERT INTO test.things VALUES ('roles', $$SELECT test.number(profile_id) || role FROM space_members WHERE test.number(profile_id) IN (2, 3)$$);
INSERT INTO test.causes
SELECT :'ban' || meanwhile || ending, roles
FROM unnest(ARRAY[:'reverse', :'expire', 'DELETE FROM sanctions']) AS ending, (VALUES
    ('', '2moderator 3owner'),
    (:'ban', '2moderator 3owner'),
    ($$SELECT sanction(test.id(2), 'site_ban', 'Threats'); $$, '2moderator 3owner'),
    ($$SELECT test.holds(set_member_role(test.id(10), test.id(2), 'member')); $$, '2member 3owner'),
    ($$SELECT test.holds(NOT set_member_role(test.id(10), test.id(2), 'moderator')); $$, '2moderator 3owner'),
    ($$SELECT test.holds(set_member_role(test.id(10), test.id(3), 'moderator')); $$, '2moderator 3moderator')) AS changes (meanwhile, roles);
INSERT INTO test.causes VALUES
    (:'ban' || $$SELECT test.be(2), test.holds(NOT may_moderate(test.id(10)))$$, '2member 3member'),
    (:'ban' || :'reverse' || $$SELECT set_member_role(test.id(10), test.id(2), 'member'); $$ || :'ban' || :'expire', '2member 3owner'),
    -- A moderator does not make an owner.
    (:'ban' || $$SELECT test.be(4), set_member_status(test.id(10), test.id(3), 'active')$$, '42501');
CALL test.check_causes();

-- A text that an automatic rule holds is not published by a sanction and its reversal.
INSERT INTO automod_rules (space_id, rule_type, config) VALUES (test.id(10), 'first_post', '{"action": "hold"}');
SELECT test.be(5);
INSERT INTO posts (id, space_id, title) VALUES (test.id(41), test.id(10), 'First');
SELECT test.be(1);
SELECT reverse_sanction(id) FROM sanction_content('post', test.id(41), 'quarantine', 'Wrong');
SELECT test.equal(state, 'held') FROM posts;
SELECT resolve_report(id, 'dismissed') FROM reports;
SELECT test.equal(state, 'published') FROM posts;

-- modules: linkup
-- slow
\ir ../../../support/consequences/linkup.sql
\ir ../../../support/race.sql
UPDATE entitlements SET eligible_to_participate = true;
DELETE FROM linkup_invites;
CREATE FUNCTION test.inviting(n integer) RETURNS text RETURN format('SELECT linkup.invite_user(test.linkup(), test.id(%s), %1$L)', n);

CALL test.race('DELETE FROM auth.users WHERE id = test.id(2)', test.inviting(2));
CALL test.race(test.inviting(3), 'DELETE FROM auth.users WHERE id = test.id(3)');
CALL test.race('UPDATE auth.users SET deleted_at = now() WHERE id = test.id(4)', test.inviting(4));
CALL test.race(test.inviting(5), 'UPDATE auth.users SET deleted_at = now() WHERE id = test.id(5)');
SELECT test.equal(string_agg(state::text, ' ' ORDER BY invited_user_id), 'closed closed closed closed') FROM linkup_invites;

UPDATE auth.users SET deleted_at = NULL;
DELETE FROM linkup_invites;
CALL test.race('UPDATE linkup.users SET deleted_at = now() WHERE id = test.id(4)', test.inviting(4));
CALL test.race(test.inviting(5), 'UPDATE linkup.users SET deleted_at = now() WHERE id = test.id(5)');
SELECT test.equal(string_agg(state::text, ' '), 'closed closed') FROM linkup_invites;

CALL test.race('SELECT delete_user(test.id(6))', $$SELECT linkup.create_linkup(test.id(6), test.id(9), '{"activity_key": "tea"}', 'tea')$$);
SELECT test.holds(error ~ 'may not initiate') FROM test.other;

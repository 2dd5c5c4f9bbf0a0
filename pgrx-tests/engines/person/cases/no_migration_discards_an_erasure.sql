-- modules: none
-- slow
-- Ada is marked and Bob is deleted. Migrations then remove what their erasures need.
\ir ../removal.sql
SELECT set_option('public_audit.audit_log', 'erase_after', '7 days'), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
UPDATE users SET deleted_at = now() WHERE id = 1;
DELETE FROM users WHERE id = 2;

-- A transaction may remove both if it restores them.
SELECT set_option('users', 'deleted_if', NULL), undeclare_people('users') \;
SELECT declare_people('users') \; SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
SELECT test.equal(ids, '1, 2') FROM test.waits;

\set said `psql -qXAt -c "SELECT community_core.set_option('users', 'deleted_if', NULL)" 2>&1 || true`
SELECT substring(:'said' FROM 'HINT: +(.*\*/)') \gexec
SELECT set_option('users', 'deleted_if', NULL), test.equal(test.logged('name'), 'bob, ghost');

\set said `psql -qXAt -c "SELECT community_core.undeclare_people('users')" 2>&1 || true`
SELECT substring(:'said' FROM 'HINT: +(.*\*/)') \gexec
SELECT test.equal(test.logged('name'), 'ghost');

\set said `psql -qXAt -c "DELETE FROM users WHERE id = 9; DROP TABLE users CASCADE" 2>&1 || true`
SELECT test.holds(:'said' ~ 'ERROR: +cannot erase the people', :'said');
DELETE FROM users WHERE id = 9 \; SELECT erase_person('users', '9') \; SELECT undeclare_people('users');
SELECT test.equal(test.logged('name'), NULL);

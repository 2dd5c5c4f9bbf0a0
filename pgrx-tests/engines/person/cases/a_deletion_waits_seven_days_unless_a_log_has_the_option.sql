-- modules: none
-- All users are deleted by mistake while no option is set. Later, one of two logs gets erase_after = 0.
SET search_path = public, community_core;
CREATE SCHEMA other;
CREATE TABLE users (id int PRIMARY KEY, name text, deleted_at timestamptz);
CREATE TABLE other.notes (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
SELECT audit_tables(), audit_tables(schema => 'other');
SELECT declare_people('users'), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'ada'), (2, 'bob'), (3, 'cy');

SELECT test.request('cleanup') \; DELETE FROM users;
SELECT test.let_days_pass(6);
SELECT revert_changes('users', context => 'cleanup');
SELECT test.equal(count(name), 3, 'restored users') FROM users;
DELETE FROM users WHERE id = 1;
SELECT test.let_days_pass(6);
SELECT test.equal(test.logged('name'), 'ada, bob, cy');
SELECT test.let_days_pass(1);
SELECT test.equal(test.logged('name'), 'bob, cy');

SELECT set_option('other_audit.audit_log', 'erase_after', '0 days');
DELETE FROM users WHERE id = 2;
SELECT test.equal(test.logged('name'), 'cy');
UPDATE users SET deleted_at = now();
SELECT test.let_days_pass(6);
SELECT test.equal(test.logged('name'), 'cy');
SELECT test.let_days_pass(1);
SELECT test.equal(test.logged('name'), NULL);

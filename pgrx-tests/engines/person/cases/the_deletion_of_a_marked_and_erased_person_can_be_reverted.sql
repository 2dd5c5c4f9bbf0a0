-- modules: none
-- slow
-- Ada and Bob are marked and erased, and their public comments stay. A DELETE then takes Ada's along by mistake.
\ir ../removal.sql
ALTER TABLE comments DROP CONSTRAINT comments_user_id_fkey, ADD FOREIGN KEY (user_id) REFERENCES users ON DELETE CASCADE;
SELECT set_option('public_audit.audit_log', 'erase_after', NULL), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
UPDATE users SET deleted_at = now() WHERE id < 3;
SELECT test.let_days_pass(7);

SELECT test.request('mistake') \; DELETE FROM users WHERE id = 1;
CALL maintain();
SELECT test.equal(test.logged('name'), 'ada, ghost'), test.holds(test.logged('body') ~ 'first', 'the comment waits');
SELECT revert_changes('users', context => 'mistake');
SELECT test.equal(count(*), 2, 'comments') FROM comments;

-- She is still marked, so her name leaves the log again.
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('name'), 'ghost'), test.holds(test.logged('body') ~ 'first', 'the comment stays'), test.equal(test.finding('erasure_marked'), NULL);

-- A call in the same transaction still erases at once.
SELECT erase_person('users', '2') \; DELETE FROM users WHERE id = 2;
SELECT test.holds(test.logged('name') !~ 'bob' AND test.logged('body') !~ 'second', 'Bob is erased');

DELETE FROM users WHERE id = 1;
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('name'), 'ghost'), test.equal(test.logged('body'), NULL);

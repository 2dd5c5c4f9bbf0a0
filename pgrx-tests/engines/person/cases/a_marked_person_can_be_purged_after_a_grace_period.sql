-- modules: none
-- slow
-- An application marks Ada, deletes her diary a month later, and anonymizes her row only after three months.
\ir ../removal.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
UPDATE users SET deleted_at = now() WHERE id = 1;
SELECT test.let_days_pass(7);
SELECT test.let_days_pass(25);
DELETE FROM diaries WHERE user_id = 1;
SELECT test.let_days_pass(2);
SELECT test.holds(test.logged('body') ~ 'ada', 'the deletion waits');
SELECT set_option('public_audit.audit_log', 'erase_after', '1 microsecond'), test.let_days_pass(0);
SELECT test.equal(test.logged('name'), 'bob, ghost'), test.holds(test.logged('body') !~ 'ada', 'the diary is erased');

SELECT test.let_days_pass(60);
SELECT test.equal(test.finding('erasure_overwritten'), NULL);
-- This overwrite is as old as those from before the update to 0.14.0.
UPDATE users SET name = NULL WHERE id = 1;
UPDATE community_state.late_write SET examined_until = clock_timestamp();
SELECT test.holds(test.finding('erasure_overwritten') IS NOT NULL, 'the late overwrite is reported');
SELECT substring(hint FROM 'repeat the erasure: ([^;]*)') FROM status() WHERE check_name = 'erasure_overwritten' \gexec
SELECT test.equal(test.logged('name'), 'bob, ghost'), test.equal(test.finding('erasure_overwritten'), NULL);

-- modules: none
-- slow
-- Users are marked as deleted in a log without erase_after. Some lose their mark, and one is deleted later.
\ir ../removal.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
INSERT INTO users VALUES (3, 'cy'), (4, 'dora'), (5, 'eve');

-- A mark counts only if it is still there at the commit.
UPDATE users SET deleted_at = now() \; UPDATE users SET deleted_at = NULL;
BEGIN;
SAVEPOINT trial;
UPDATE users SET deleted_at = now();
ROLLBACK TO trial;
COMMIT;
SELECT test.equal(ids, NULL) FROM test.waits;

UPDATE users SET deleted_at = now();
UPDATE users SET deleted_at = NULL WHERE id IN (2, 9);
SELECT test.equal(ids, '1, 3, 4, 5') FROM test.waits;
SELECT test.holds(test.finding('erasure_waiting') ~ 'deleted_if delays.* 4 waiting', test.finding('erasure_waiting'));
SELECT erase_person('users', '5');
SELECT test.let_days_pass(6);
SELECT test.equal(test.logged('name'), 'ada, bob, cy, dora, ghost');

-- Jobs blank Ada's rows meanwhile. Neither they, nor a DELETE, nor a new id move a deadline.
UPDATE comments SET ip = NULL WHERE user_id = 1;
UPDATE users SET name = NULL, deleted_at = now() WHERE id = 1;
DELETE FROM users WHERE id = 3;
UPDATE users SET id = 40 WHERE id = 4;
SELECT test.equal(test.logged('name'), 'ada, bob, cy, dora, ghost');

SELECT set_option('public_audit.audit_log', 'hold', 'Inquiry'), test.let_days_pass(1);
SELECT test.equal(test.logged('name'), 'ada, bob, cy, dora, ghost');
SELECT set_option('public_audit.audit_log', 'hold', NULL);
CALL maintain();
SELECT test.equal(test.logged('name'), 'bob, ghost'), test.equal(test.logged('ip'), '192.0.2.2'), test.equal(ids, NULL) FROM test.waits;

-- erase_after replaces the seven days. An erased person is not reported once the later searches have ended.
SELECT set_option('public_audit.audit_log', 'erase_after', '1 day');
UPDATE users SET deleted_at = now() WHERE id = 2;
SELECT test.let_days_pass(1);
SELECT test.equal(test.logged('name'), 'ghost');
SELECT test.let_days_pass(31);
SELECT test.equal(has_due_erasures(), false), test.equal(test.finding('erasure_marked'), NULL);
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

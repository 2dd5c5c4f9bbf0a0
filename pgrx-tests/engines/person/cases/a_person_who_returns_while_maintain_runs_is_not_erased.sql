-- modules: none
-- A lock stops the erasures of maintain() at a chosen point, and another transaction brings a person back meanwhile.
\ir ../removal.sql
\ir ../../../support/race.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('public_audit.audit_log', 'erase_after', '7 days');
\set search 'SELECT community_core.repeat_erasures()::text'

-- Ada removes her mark between the reading of the pending erasures and that of their deadlines.
UPDATE users SET deleted_at = now() WHERE id = 1;
CALL test.race('LOCK community_state.waiting_erasure', :'search', 'UPDATE users SET deleted_at = NULL WHERE id = 1');
SELECT test.equal(error, NULL) FROM test.other;
SELECT test.equal(test.logged('name'), 'ada, bob, ghost', 'names after a return before the deadline');

-- Her deadline has passed, but she returns and leaves again, which begins a new wait.
UPDATE users SET deleted_at = now() WHERE id = 1;
UPDATE community_state.waiting_erasure SET due_at = now();
CALL test.race('UPDATE users SET deleted_at = NULL WHERE id = 1', :'search', 'UPDATE users SET deleted_at = now() WHERE id = 1');
SELECT repeat_erasures();
SELECT test.equal(test.logged('name'), 'ada, bob, ghost', 'names during the second wait'), test.equal(ids, '1') FROM test.waits;

-- A newcomer takes the id of the deleted Bob after the erasure has found that id to be free.
DELETE FROM users WHERE id = 2;
UPDATE community_state.waiting_erasure SET due_at = now() WHERE id = '2';
CALL test.race('LOCK diaries', :'search', $$INSERT INTO users VALUES (2, 'cy'); INSERT INTO diaries VALUES (3, 2, 'cy''s diary')$$);
SELECT repeat_erasures();
SELECT test.equal(test.logged('name'), 'ada, cy, ghost'), test.equal(test.logged('body'), 'ada''s diary, cy''s diary, first, second');

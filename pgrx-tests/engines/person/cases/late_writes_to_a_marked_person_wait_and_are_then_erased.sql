-- modules: none
-- slow
-- Ada is marked and erased. A year later, jobs overwrite and delete her rows, and one deletion is reverted. Bob has come back.
\ir ../removal.sql
CREATE TABLE pages (id int PRIMARY KEY, diary_id int NOT NULL REFERENCES diaries ON DELETE CASCADE, body text);
SELECT audit_tables(), declare_rows('pages', 'diary_id', 'own'), declare_rows('comments', 'signature', 'personal');
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
CREATE PROCEDURE test.end_the_wait() LANGUAGE sql AS $$
    SELECT set_option('public_audit.audit_log', 'erase_after', '1 microsecond');
    SELECT repeat_erasures();
    SELECT set_option('public_audit.audit_log', 'erase_after', NULL);
$$;
INSERT INTO pages VALUES (1, 1, 'page');
INSERT INTO comments VALUES (3, 1, NULL, 'third', NULL, 0), (4, 1, NULL, 'fourth', NULL, 0), (5, 1, '192.0.2.5', 'fifth', 'Ada', 0);
UPDATE users SET deleted_at = now() WHERE id < 3 \; UPDATE comments SET user_id = NULL, ip = NULL WHERE id = 5;
SELECT test.let_days_pass(7);
UPDATE users SET deleted_at = NULL WHERE id = 2;

-- Only the stored key of this comment still leads to Ada.
UPDATE comments SET signature = NULL WHERE id = 5;
CALL test.end_the_wait();
SELECT test.equal(test.logged('signature'), NULL);

SELECT test.let_days_pass(365);
UPDATE users SET name = NULL WHERE id < 3;
UPDATE comments SET ip = NULL WHERE id < 3;
UPDATE comments SET likes = 7 WHERE id = 1;
UPDATE pages SET body = '';
DELETE FROM comments WHERE id = 3;
SELECT test.request('mistake') \; DELETE FROM comments WHERE id = 4;
CALL maintain();
SELECT test.equal(test.logged('name'), 'ada, bob, ghost'), test.equal(test.logged('body'), ', first, fourth, page, second, third');
SELECT test.equal(test.finding('erasure_overwritten'), NULL);
SELECT revert_changes('comments', context => 'mistake');

CALL test.end_the_wait();
SELECT test.equal(test.logged('name'), 'bob, ghost'), test.equal(test.logged('ip'), '192.0.2.2');
SELECT test.equal(test.logged('body'), 'fourth, second'), test.equal(test.logged('likes'), '0, 7');
SELECT test.equal(count(changes), 3, 'entries of the restored comment') FROM audit_feed('comments', key => '4');
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

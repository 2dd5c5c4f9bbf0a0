-- modules: none
-- A moderator edits Bob's comment. Ada's removal blanks one comment, and only resets the likes of another.
\ir ../removal.sql
INSERT INTO comments VALUES (3, 1, NULL, 'third', NULL, 5);
UPDATE comments SET body = 'third, edited' WHERE id = 3;
BEGIN;
UPDATE comments SET body = 'deleted', user_id = 9 WHERE id = 1;
UPDATE comments SET ip = NULL WHERE id = 1;
UPDATE comments SET likes = 0 WHERE id = 3;
UPDATE comments SET body = 'moderated' WHERE id = 2;
DELETE FROM users WHERE id = 1;
COMMIT;
SELECT test.equal(test.logged('body'), 'bob''s diary, moderated, second, third, third, edited');
SELECT test.equal(test.logged('ip'), '192.0.2.2', 'her time lasts to the end of the transaction that hands the row over');

-- Bob's time in a row continues while its key is NULL, and ends once somebody else has the row.
INSERT INTO comments VALUES (4, 2, '192.0.2.4', 'fourth');
UPDATE comments SET user_id = NULL WHERE id = 2;
UPDATE comments SET ip = '192.0.2.3' WHERE id = 2;
UPDATE comments SET ip = NULL WHERE id = 2;
UPDATE comments SET likes = 1 WHERE id = 2;
UPDATE comments SET user_id = 9, ip = '192.0.2.5' WHERE id = 4;
UPDATE comments SET ip = '192.0.2.6' WHERE id = 4;
SELECT test.equal(ARRAY[erased, kept], '{5,3}', 'erased and kept entries') FROM erase_person('users', '2') WHERE table_name = 'public.comments';
SELECT test.equal(test.logged('ip'), '192.0.2.5, 192.0.2.6');
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

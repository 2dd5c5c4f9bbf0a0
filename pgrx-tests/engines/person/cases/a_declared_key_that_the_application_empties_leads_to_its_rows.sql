-- modules: none
-- An application clears the email and user_id of an audited comment, and then deletes the user.
-- Django's SET_NULL and Rails' nullify are UPDATEs before the DELETE, and the foreign key has no
-- action.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE comments (id int PRIMARY KEY, user_id int REFERENCES users DEFERRABLE INITIALLY DEFERRED, email text);
SELECT audit_changes('comments', erasable => true), set_option('comments', 'record', 'changes'), declare_people('users');
SELECT test.erase_at_commit();
SELECT test.equal(count(*), 1, 'hints to declare the column')
FROM status() WHERE check_name = 'personal_data' AND hint ~ 'declare_rows.*comments.*user_id';
SELECT declare_personal_data('comments', 'user_id');
INSERT INTO users VALUES (1), (2);
INSERT INTO comments VALUES (1, 1, 'ada@example.org'), (2, 2, 'bob@example.org');

BEGIN;
UPDATE comments SET email = '' WHERE user_id = 1;
UPDATE comments SET user_id = NULL WHERE user_id = 1;
DELETE FROM users WHERE id = 1;
COMMIT;
SELECT test.equal(count(*), 0, 'remains of the deleted user') FROM verify_erasure('users', '1', '{ada@example.org}');
SELECT test.equal(array_agg(new_data ->> 'email'), '{bob@example.org}') FROM audit_log WHERE new_data ? 'email';

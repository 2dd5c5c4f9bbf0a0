-- modules: none
-- After a bulk edit of all users, one is deleted, and another is marked and anonymized. The erasures of both are waiting.
\ir ../reverting.sql
CREATE TABLE users (id int PRIMARY KEY, name text, deleted_at timestamptz);
SELECT audit_tables();
SELECT declare_people('users');
SELECT set_option('public_audit.audit_log', 'erase_after', '7 days'), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
INSERT INTO users VALUES (1, 'Ada'), (2, 'Bob'), (3, 'Cy');
CALL mistake('job', 'UPDATE users SET name = upper(name)');
CALL later('1', 'DELETE FROM users WHERE id = 1');
CALL later('2', 'UPDATE users SET name = NULL, deleted_at = now() WHERE id = 2');

SELECT test.equal(preview('users'), 'users 1 erasure waiting; users 2 erasure waiting; users 3 {name} reverted');
SELECT test.equal(offer, '{partial}') FROM refusal(undo());
SELECT undo('{partial}') \gexec
SELECT test.equal(string_agg(concat(id, name), ', ' ORDER BY id), '2, 3Cy') FROM users;

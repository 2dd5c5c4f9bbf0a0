-- modules: none
-- A revert in a second session waits for a row that this session has locked.
\ir ../reverting.sql
\ir ../../support/race.sql
CREATE TABLE roles (account int, role text, PRIMARY KEY (account, role));
CREATE TABLE posts (id int PRIMARY KEY);
CREATE TABLE comments (id int PRIMARY KEY, post_id int);
SELECT audit_tables();

-- A form saves an account by deleting its roles and inserting them again.
CALL mistake('job', $$INSERT INTO roles VALUES (1, 'admin'), (2, 'admin')$$);
SELECT format('SELECT count(*) FROM (%s) r', revert('roles', '{inexact public.roles}')) AS call \gset
CALL test.race($$DELETE FROM roles WHERE account = 2; INSERT INTO roles VALUES (2, 'admin')$$, :'call');
SELECT test.equal(error, NULL), test.equal((SELECT count(*) FROM roles), 0, 'admins') FROM test.other;

-- A comment without a foreign key is committed.
CALL mistake('job', 'INSERT INTO posts VALUES (1), (2)');
SELECT format('SELECT count(*) FROM (%s) r', revert('posts', '{partial}')) AS call \gset
CALL test.race('SELECT FROM posts FOR SHARE', :'call', 'INSERT INTO comments VALUES (1, 2)');
SELECT test.equal(array_agg(id), '{2}') FROM posts;

-- A role that may only read the log is refused before it would wait.
GRANT USAGE ON SCHEMA public_audit TO authenticated;
GRANT SELECT ON public_audit.audit_log TO authenticated;
CALL mistake('job', 'UPDATE comments SET post_id = 3');
SELECT test.dblink_exec('other', $$SET ROLE authenticated; SET lock_timeout = '1ms'$$);
SELECT format('SELECT count(*) FROM (%s) r', revert('comments')) AS call \gset
BEGIN;
SELECT FROM comments FOR UPDATE;
SELECT test.fails(format($$SELECT * FROM test.dblink('other', %L) r (total int)$$, :'call'), '42501', 'permission denied for table public.comments');
COMMIT;

-- modules: none
-- slow
\ir ../answers.sql
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY);
ALTER TABLE auth.users OWNER TO pg_database_owner;
GRANT USAGE ON SCHEMA auth TO pg_database_owner;
CREATE TABLE lists (id int PRIMARY KEY, user_id uuid REFERENCES auth.users ON DELETE CASCADE, updated_by uuid REFERENCES auth.users);
CREATE TABLE tasks (id int PRIMARY KEY, list_id int REFERENCES lists ON DELETE CASCADE, body text);
CREATE TABLE steps (id int PRIMARY KEY, task_id int REFERENCES tasks ON DELETE CASCADE, body text);
CREATE TABLE visits (id int PRIMARY KEY, user_id uuid REFERENCES auth.users);
SELECT test.equal(detail, '', 'nothing is recorded') FROM test.asked;
SELECT audit_tables('{lists,steps}');
SELECT hint FROM test.asked \gexec
SELECT test.equal(detail, 'public.lists.user_id refers to an account, but is not declared; public.tasks.list_id refers to an account''s row of public.lists; '
                          'public.steps.task_id refers to an account''s row of public.tasks') FROM test.asked;

BEGIN;
SELECT declare_people('auth.users');
SELECT test.holds(detail ~ 'lists.user_id', 'no default reaches the table of another owner') FROM test.asked;
SELECT test.reply('lists', 'no');
SELECT test.equal(detail, '') FROM test.asked;
ROLLBACK;

SELECT declare_rows(t, c, 'own') FROM test.lines;
SELECT test.equal(test.listed(), NULL);
SELECT test.answer('audit_tables.*tasks');
SELECT test.equal(detail, '') FROM test.asked;

INSERT INTO auth.users VALUES (test.id(1)), (test.id(2));
INSERT INTO lists VALUES (1, test.id(1)), (2, test.id(2));
INSERT INTO tasks VALUES (2, 1, 'hers'), (1, 2, 'his');
INSERT INTO steps VALUES (1, 2, 'hers'), (2, 1, 'his');
DELETE FROM auth.users WHERE id = test.id(1);
SELECT test.equal(string_agg(coalesce(old_data, new_data) ->> 'body', ' '), 'his his') FROM public_audit.audit_log;

-- The map remembers a dropped table, although the owner of the accounts does not own the log.
DROP TABLE steps;
DELETE FROM auth.users;
SELECT test.equal(string_agg(coalesce(old_data, new_data) ->> 'body', ' '), NULL) FROM public_audit.audit_log;

-- modules: none
-- slow
-- Rows are deleted whose secrets, children or large values the log does not have. The owner is no superuser.
\ir ../reverting.sql
SELECT format('GRANT CREATE ON DATABASE %I TO authenticated', current_database()) \gexec
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
SET client_min_messages = error;
CREATE TABLE links (id int PRIMARY KEY, password text);
CREATE TABLE users (id int PRIMARY KEY, password text NOT NULL, views int DEFAULT 0);
CREATE TABLE user_sessions (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
CREATE TABLE projects (id int PRIMARY KEY);
CREATE TABLE members (project int REFERENCES projects ON DELETE CASCADE, code int UNIQUE);
CREATE TABLE grants (member int REFERENCES members (code) ON DELETE CASCADE);
CREATE TABLE projects_tags (project_id int, tag text);
CREATE TABLE files (id int PRIMARY KEY, name text, body text);
INSERT INTO links VALUES (1, 'a hash');
INSERT INTO users VALUES (1, 'a hash', 20);
INSERT INTO projects VALUES (1), (2);
INSERT INTO files VALUES (1, 'a', repeat('a', 1000001));
SELECT audit_tables(exclude => '{users.views}');
CREATE FUNCTION asked(target text) RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(concat_ws(' ', key, confirm_with), ', ') FROM revert_changes(target, context => currval('requests')::text, dry_run => true));

CALL mistake('0', 'DELETE FROM links');
SELECT test.equal(asked('links'), '1 inexact public.links'), test.fails(revert('links', '{partial}'), '55000', 'inexact public.links');
SELECT test.fails(format($$SELECT restore_row('links', '1', %L)$$, entry), '55000', 'column "password" should have') FROM audit_history('links', '1');
SELECT test.equal(restore_row('links', '1', entry, '{"password": null}'), '{"id": 1}') FROM audit_history('links', '1');
SELECT test.equal(lines(revert('links')), 'links 1 already reverted');

-- A random password needs a confirmation, except in restore_row. Sessions do until the owner skips them. A view count does not.
CALL mistake('0', 'DELETE FROM users');
SELECT test.holds(detail ~ '"password".*user_sessions' AND detail !~ 'views' AND hint !~ 'skip', detail) FROM refusal(revert('users'));
SELECT test.holds(detail !~ 'user_sessions', detail) FROM refusal(revert('users', '{skip user_sessions}'));
SELECT audit_tables(skip => '{user_sessions}');
SELECT test.holds(detail ~ '^inexact public.users: column "password"[^\n]*$', detail) FROM refusal(revert('users'));
SELECT test.equal(restore_row('users', '1', entry), '{"id": 1}') FROM audit_history('users', '1');

CALL mistake('0', 'DELETE FROM projects');
SELECT test.equal(ARRAY(SELECT child[1] FROM regexp_matches(detail, 'had rows in public.(\w+)', 'g') AS child), '{grants, members, projects_tags}')
FROM refusal(revert('projects'));
SELECT test.equal(restore_row('projects', '2', entry), '{"id": 2}') FROM audit_history('projects', '2');
SELECT audit_tables(tables => '{members}', skip => '{grants, projects_tags}');
SELECT test.equal(asked('projects'), '2, 1 inexact public.projects', 'the members were not audited then');
SELECT lines(revert('projects', '{inexact public.projects}'));
CALL mistake('0', 'DELETE FROM projects WHERE id = 1');
SELECT test.equal(asked('projects'), '1');

CALL mistake('0', $$UPDATE files SET name = 'b', body = 'short'$$);
SELECT test.fails(format($$SELECT restore_row('files', '1', %L, before => true)$$, entry), '55000', 'hash.*column "body"') FROM audit_history('files', '1');
SELECT test.holds(detail ~ '"body" was stored as a hash', detail) FROM refusal(revert('files'));
SELECT test.equal(lines(revert('files', '{inexact public.files}')), 'files 1 {name} reverted');
SELECT test.equal(files::text, '(1,a,short)') FROM files;

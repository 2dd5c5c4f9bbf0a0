-- modules: none
-- An import deletes rows and inserts them again, without their secrets and their unaudited children.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE links (id int PRIMARY KEY, title text, password text);
CREATE TABLE projects (id int PRIMARY KEY);
CREATE TABLE members (project int REFERENCES projects ON DELETE CASCADE);
CREATE TABLE tasks (id int PRIMARY KEY, project int REFERENCES projects ON DELETE CASCADE);
INSERT INTO links VALUES (1, 'old', 'a hash'), (2, 'old', 'a hash');
INSERT INTO projects VALUES (1);
INSERT INTO members VALUES (1);
INSERT INTO tasks VALUES (1, 1);
SELECT audit_tables();

CALL mistake('0', $$DELETE FROM links; INSERT INTO links VALUES (1, 'new'), (2, 'old')$$);
SELECT test.fails(undo(), '55000', 'inexact public.links');
SELECT test.equal(lines(undo('{inexact public.links}')), 'links 1 {title} reverted; links 2 {password} inexact');

CALL mistake('0', 'DELETE FROM projects; INSERT INTO projects VALUES (1)');
SELECT test.fails(undo(), '55000', 'inexact public.projects');
SELECT test.equal(lines(undo('{inexact public.projects}')), 'projects 1 inexact; tasks 1 reverted');

-- A row that existed only within the transaction has lost nothing.
CALL mistake('0', $$INSERT INTO links VALUES (3); DELETE FROM links WHERE id = 3; UPDATE links SET title = 'new' WHERE id = 1$$);
SELECT test.equal(lines(undo()), 'links 1 {title} reverted');

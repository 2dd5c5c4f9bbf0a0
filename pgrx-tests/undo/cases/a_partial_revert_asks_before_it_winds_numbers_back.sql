-- modules: none
-- An import takes numbers from a column and from a document, and renames its project. One imported ticket is then edited.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE projects (id int PRIMARY KEY, last_number int);
CREATE TABLE teams (id int PRIMARY KEY, name text, counters jsonb);
CREATE TABLE tickets (number int PRIMARY KEY, title text, rank int);
CREATE TABLE boards (id int PRIMARY KEY, name text, newest int REFERENCES tickets);
INSERT INTO projects VALUES (1, NULL);
INSERT INTO teams VALUES (1, 'Sales', '{}');
INSERT INTO tickets VALUES (0, 'Older', 1);
INSERT INTO boards VALUES (1, 'Inbox', 0);
SELECT audit_tables();

CALL mistake('0', $$UPDATE projects SET last_number = 2; UPDATE teams SET counters = '{"tickets": 2}'$$,
                  $$INSERT INTO tickets VALUES (1), (2); UPDATE tickets SET rank = 3 WHERE number = 0; UPDATE boards SET name = 'Imported', newest = 2$$);
SELECT test.holds(preview('tickets') !~ 'skipped', 'nothing stays yet');
CALL later('7', $$UPDATE tickets SET title = 'Mine' WHERE number = 1$$);
SELECT test.fails(revert('tickets', '{partial}'), '55000', $$with '\{"inexact public.projects","inexact public.teams",partial\}'$$);
SELECT substring(hint FROM 'run: (.*?);') FROM refusal(revert('tickets')) \gexec
SELECT test.equal(last_number, 2, 'the next number is unused') FROM projects;
SELECT test.equal(array_agg(tickets::text ORDER BY number), '{"(0,Older,1)", "(1,Mine,)"}') FROM tickets;
SELECT test.equal(boards::text, '(1,Inbox,0)') FROM boards;

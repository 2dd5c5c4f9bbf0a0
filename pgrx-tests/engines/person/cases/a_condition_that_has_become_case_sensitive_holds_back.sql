-- modules: none
-- Release 0.13.0 stored IS DISTINCT FROM on citext, which then compares as text. Team 1's note and the active Bob must stay.
SET search_path = public, community_core;
CREATE EXTENSION citext;
CREATE TABLE users (id int PRIMARY KEY, state citext DEFAULT 'active', body text);
CREATE TABLE notes (id int PRIMARY KEY, kind citext, author_id int, body text);
SELECT audit_tables(), declare_people('users');
SELECT declare_personal_data('notes', 'author_id', condition => $$kind <> 'team'$$), set_option('users', 'deleted_if', $$state <> 'active'$$);
\ir ../removal_functions.sql
SET search_path = '';
SELECT replace(replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE'), 'OPERATOR(public.<>)', 'IS DISTINCT FROM')
FROM pg_trigger WHERE tgname IN ('personal_data_author_id', 'Person_deleted') \gexec
SET search_path = public, community_core;
INSERT INTO users (id, body) VALUES (1, 'ada'), (2, 'bob');
INSERT INTO notes VALUES (1, 'User', 1, 'own note'), (2, 'Team', 1, 'team note');

SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', 'case-sensitive');
UPDATE users SET state = 'Active' WHERE id = 2;
DELETE FROM users WHERE id = 1;
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('body'), 'bob, own note, team note');

SELECT declare_personal_data('notes', 'author_id', condition => $$kind <> 'team'$$), set_option('users', 'deleted_if', $$state = 'closed'$$);
SELECT test.let_days_pass(1);
SELECT test.equal(test.logged('body'), 'bob, team note'), test.equal(ids, NULL) FROM test.waits;

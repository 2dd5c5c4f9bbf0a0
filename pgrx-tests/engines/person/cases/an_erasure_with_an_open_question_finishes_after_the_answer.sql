-- modules: none
-- slow
-- A physician is deleted before the questions about patients, diaries and files have answers. They come 40 days later.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE patients (id int PRIMARY KEY, physician_id int REFERENCES users ON DELETE SET NULL, body text);
CREATE TABLE diaries (id int PRIMARY KEY, user_id int, body text);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE files (id int PRIMARY KEY, record_type text, record_id int, body text);
SELECT audit_tables(), declare_people('users'), declare_parent('files', 'record_id', 'posts');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'ada');
INSERT INTO patients VALUES (1, 1, 'asthma');
INSERT INTO diaries VALUES (1, 1, 'diary');
INSERT INTO posts VALUES (5, 1);
INSERT INTO files VALUES (1, 'Post', 5, 'cat'), (2, 'Invoice', 5, 'invoice');
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', 'record_id is polymorphic');

DELETE FROM users \; UPDATE patients SET body = 'unassigned';
SELECT test.let_days_pass(7);
UPDATE patients SET body = 'later';
SELECT test.let_days_pass(40);
SELECT test.equal(test.logged('body'), 'asthma, cat, diary, invoice, later, unassigned'), test.equal(has_due_erasures(), false);

SELECT declare_rows('diaries', 'user_id', 'own');
CALL maintain();
SELECT test.equal(test.logged('body'), 'asthma, cat, invoice, later, unassigned');
SELECT declare_rows('patients', 'physician_id', 'own');
SELECT declare_personal_data('files', 'record_id', holds => 'parent', condition => $$record_type = 'Post'$$);
CALL maintain();
SELECT test.equal(test.logged('body'), 'invoice, later, unassigned');
SELECT test.equal(count(*), 0, 'queued erasures') FROM community_state.erasure;

-- modules: none
-- Ada changes her name and her id. A newcomer takes both, and Ada is then deleted.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text UNIQUE, body text);
CREATE TABLE diaries (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON UPDATE CASCADE ON DELETE CASCADE, body text);
CREATE TABLE notes (id int PRIMARY KEY, user_name text NOT NULL REFERENCES users (name) ON UPDATE CASCADE ON DELETE CASCADE, body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();
SELECT set_option('users', 'is_actor', 'on');
\ir ../removal_functions.sql
SELECT test.act_as(1);
INSERT INTO users VALUES (1, 'ada', 'her profile');
INSERT INTO diaries VALUES (1, 1, 'her diary');
INSERT INTO notes VALUES (1, 'ada', 'her note');
DELETE FROM diaries;
DELETE FROM notes;
UPDATE users SET id = 2, name = 'countess';

INSERT INTO users VALUES (1, 'ada', 'new profile');
INSERT INTO diaries VALUES (2, 1, 'new diary');
INSERT INTO notes VALUES (2, 'ada', 'new note');
DELETE FROM notes;
SELECT test.be('none');
DELETE FROM users WHERE id = 2;
SELECT test.equal(test.logged('body'), 'new diary, new note, new profile');
SELECT test.equal(count(*), 4, 'entries of the newcomer as the actor') FROM public_audit.audit_log WHERE actor_id = '1';
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

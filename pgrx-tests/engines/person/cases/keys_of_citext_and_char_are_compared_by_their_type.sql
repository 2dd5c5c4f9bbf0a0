-- modules: none
-- A post references ada as Ada, and a visit pads a code differently. The text keys bob and Bob are two people.
CREATE EXTENSION citext;
SET search_path = public, community_core;
CREATE TABLE users (login citext PRIMARY KEY);
CREATE TABLE guests (code char(6) PRIMARY KEY, body text);
CREATE TABLE members (login text PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_login citext NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE visits (id int PRIMARY KEY, guest_code char(9) NOT NULL REFERENCES guests ON DELETE CASCADE, body text);
CREATE TABLE notes (id int PRIMARY KEY, member_login citext NOT NULL REFERENCES members ON DELETE CASCADE, body text);
SELECT audit_tables(), declare_people('users'), declare_people('guests'), declare_people('members'), test.erase_at_commit();
\ir ../removal_functions.sql
INSERT INTO users VALUES ('ada');
INSERT INTO guests VALUES ('cy', 'guest');
INSERT INTO members VALUES ('bob'), ('Bob');
INSERT INTO posts VALUES (1, 'Ada', 'post');
INSERT INTO visits VALUES (1, 'cy', 'visit');
INSERT INTO notes VALUES (1, 'bob', 'lower'), (2, 'Bob', 'upper');

SELECT test.equal(string_agg(data ->> 'body', ' '), 'lower') FROM export_person_of('members', 'bob');
DELETE FROM users \; DELETE FROM guests \; SELECT erase_person('members', 'bob');
SELECT test.equal(test.logged('body'), 'upper');

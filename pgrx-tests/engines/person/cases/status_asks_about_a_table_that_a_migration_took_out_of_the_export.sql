-- modules: none
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE profiles (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
CREATE TABLE answers (id int PRIMARY KEY, person_id int NOT NULL REFERENCES users, body text);
CREATE TABLE pictures (id int PRIMARY KEY, profile_id int REFERENCES profiles);
\ir ../logged.sql
INSERT INTO users VALUES (1);
INSERT INTO profiles VALUES (30, 1);
INSERT INTO answers VALUES (5, 1, 'no walnuts');
ALTER TABLE pictures DROP CONSTRAINT pictures_profile_id_fkey;
ALTER TABLE pictures ADD FOREIGN KEY (profile_id) REFERENCES profiles;
SELECT test.equal(detail, '', 'this child was never exported') FROM test.asked;

ALTER TABLE answers ADD profile_id int DEFAULT 30 REFERENCES profiles;
ALTER TABLE answers DROP person_id CASCADE;
SELECT hint FROM test.asked \gexec
SELECT test.equal(detail, 'public.answers.person_id once led to a person, and now no column exports the rows') FROM test.asked;
BEGIN;
SELECT test.answer('exported => false');
SELECT test.equal(detail, ''), test.equal(test.exported('1'), NULL) FROM test.asked;
ROLLBACK;
SELECT test.answer('parent');
SELECT test.equal(detail, ''), test.equal(test.exported('1'), 'no walnuts') FROM test.asked;

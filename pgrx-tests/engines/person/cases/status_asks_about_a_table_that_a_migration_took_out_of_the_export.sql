-- modules: none
-- slow
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE profiles (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
CREATE TABLE answers (id int PRIMARY KEY, person_id int NOT NULL REFERENCES users, body text);
\ir ../logged.sql
INSERT INTO users VALUES (1);
INSERT INTO profiles VALUES (30, 1);
INSERT INTO answers VALUES (5, 1, 'no walnuts');
SELECT test.equal(detail, '') FROM test.asked;

ALTER TABLE answers ADD profile_id int DEFAULT 30 REFERENCES profiles;
ALTER TABLE answers DROP person_id CASCADE;
SELECT hint FROM test.asked \gexec
SELECT test.equal(test.listed(), 'answers:profile_id');
BEGIN;
SELECT test.reply('answers', 'no');
SELECT test.equal(detail, ''), test.equal(test.exported('1'), NULL) FROM test.asked;
ROLLBACK;
SELECT test.reply('answers', 'own');
SELECT test.equal(detail, ''), test.equal(test.exported('1'), 'no walnuts') FROM test.asked;

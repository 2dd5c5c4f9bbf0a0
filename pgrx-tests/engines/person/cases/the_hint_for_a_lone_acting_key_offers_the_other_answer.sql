-- modules: none
-- The only foreign key from leaves to users is requested_by, which could mean the row's subject or
-- just who acted. The hint of status() is run unchanged, and then with its alternative answer.
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE leaves (id int PRIMARY KEY, requested_by int NOT NULL REFERENCES users, body text);
\ir ../logged.sql
INSERT INTO users VALUES (1);
INSERT INTO leaves VALUES (1, 1, 'surgery');
BEGIN;
SELECT hint FROM test.asked \gexec
SELECT test.equal(detail, ''), test.equal(test.exported('1'), NULL) FROM test.asked;
ROLLBACK;
SELECT test.answer('requested_by''\)');
SELECT test.equal(detail, ''), test.equal(test.exported('1'), 'surgery') FROM test.asked;

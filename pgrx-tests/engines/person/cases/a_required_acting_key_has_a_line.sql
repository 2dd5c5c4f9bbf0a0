-- modules: none
-- slow
-- The only foreign key from leaves to users is requested_by, which could mean the row's subject or
-- just who acted. Its line is answered with 'no', and then with 'own'.
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE leaves (id int PRIMARY KEY, requested_by int NOT NULL REFERENCES users, body text);
\ir ../logged.sql
INSERT INTO users VALUES (1);
INSERT INTO leaves VALUES (1, 1, 'surgery');
BEGIN;
SELECT test.reply('leaves', 'no');
SELECT test.equal(detail, ''), test.equal(test.exported('1'), NULL) FROM test.asked;
ROLLBACK;
SELECT test.reply('leaves', 'own');
SELECT test.equal(detail, ''), test.equal(test.exported('1'), 'surgery') FROM test.asked;

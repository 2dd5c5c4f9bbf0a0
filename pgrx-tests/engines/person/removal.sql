-- Creates audited users with a private diary and public comments. Ada is user 1, Bob is 2, and 9 is a placeholder.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text UNIQUE, deleted_at timestamptz);
CREATE TABLE diaries (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE comments (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, ip inet, body text, signature text, likes int);
SELECT audit_tables();
SELECT declare_people('users'), test.erase_at_commit();
SELECT declare_rows('comments', 'user_id', 'shared');
INSERT INTO users VALUES (1, 'ada'), (2, 'bob'), (9, 'ghost');
INSERT INTO diaries VALUES (1, 1, 'ada''s diary'), (2, 2, 'bob''s diary');
INSERT INTO comments VALUES (1, 1, '192.0.2.1', 'first', NULL, 0), (2, 2, '192.0.2.2', 'second', NULL, 0);
\ir removal_functions.sql

-- modules: none
-- slow
-- Public comments reference their author and their reviewer by email address. Ada has changed hers once.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, email text UNIQUE);
CREATE TABLE comments (id int PRIMARY KEY, user_email text REFERENCES users (email) ON DELETE SET NULL ON UPDATE CASCADE,
                       reviewer_email text REFERENCES users (email), body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_rows('comments', 'user_email', 'shared');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'ada@old.example'), (2, 'bob@example.org'), (3, 'cy@example.org');
INSERT INTO comments VALUES (1, 'ada@old.example', NULL, 'first'), (2, 'bob@example.org', NULL, 'second'), (3, 'cy@example.org', NULL, 'third');
UPDATE users SET email = 'ada@example.org' WHERE id = 1;
SELECT test.holds(erasure ~ 'erased from the log: user_email\.$', erasure) FROM personal_data() WHERE column_name = 'user_email';

DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('user_email'), 'bob@example.org, cy@example.org');

-- An address that the live row still has stays, and so does another key's former address.
UPDATE comments SET reviewer_email = 'cy@example.org' WHERE id = 2;
UPDATE comments SET reviewer_email = NULL WHERE id = 2;
SELECT erase_person('users', '2');
SELECT test.equal(test.logged('user_email'), 'bob@example.org, cy@example.org'), test.equal(test.logged('reviewer_email'), 'cy@example.org');

-- An anonymization that overwrites the address removes it.
UPDATE users SET email = 'deleted-2@invalid' WHERE id = 2;
SELECT erase_person('users', '2');
SELECT test.holds(test.logged('user_email') !~ 'bob', 'the overwritten address');

-- The answer `no` still means that the rows are not the person's.
SELECT declare_rows('comments', 'user_email', 'no');
SELECT test.equal(exported, false) FROM personal_data() WHERE column_name = 'user_email';
DELETE FROM users WHERE id = 3;
SELECT test.holds(test.logged('user_email') ~ 'cy@', 'the address under a key that erases nothing');

-- A user name counts like an address. Another unique id is only an id.
ALTER TABLE users ADD username text UNIQUE, ADD public_id text UNIQUE;
CREATE TABLE pages (id int PRIMARY KEY, author text REFERENCES users (username) ON DELETE SET NULL);
CREATE TABLE posts (id int PRIMARY KEY, writer text REFERENCES users (public_id) ON DELETE SET NULL, body text);
SELECT audit_tables();
SELECT declare_rows('pages', 'author', 'shared'), declare_rows('posts', 'writer', 'shared');
INSERT INTO users VALUES (4, NULL, 'dora', 'u4');
INSERT INTO pages VALUES (1, 'dora');
INSERT INTO posts VALUES (1, 'u4', 'hello');
DELETE FROM users WHERE id = 4;
SELECT test.equal(test.logged('author'), NULL), test.equal(test.logged('writer'), 'u4');

-- The name also leaves the entries from before a migration replaced that key by an id.
INSERT INTO users VALUES (5, NULL, 'eve'), (6, NULL, 'fay');
INSERT INTO pages VALUES (2, 'eve'), (3, 'fay');
ALTER TABLE pages ADD user_id int REFERENCES users ON DELETE SET NULL;
UPDATE pages SET user_id = users.id FROM users WHERE username = author;
ALTER TABLE pages DROP author;
SELECT declare_rows('pages', 'user_id', 'shared');
DELETE FROM users WHERE id = 5;
SELECT test.equal(test.logged('author'), 'fay');

-- The same holds for a row that the application wrote with both keys. A dropped key to somebody else takes no entry with it.
CREATE TABLE drafts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL,
                     drafter text REFERENCES users (username), mentioned text REFERENCES users (username));
SELECT audit_tables();
SELECT declare_rows('drafts', 'user_id', 'shared'), declare_rows('drafts', 'drafter', 'shared'), declare_rows('drafts', 'mentioned', 'shared');
INSERT INTO users VALUES (7, NULL, 'gus');
INSERT INTO drafts VALUES (1, 7, 'gus', NULL), (2, 7, NULL, 'fay');
ALTER TABLE drafts DROP drafter, DROP mentioned;
DELETE FROM users WHERE id = 7;
SELECT test.equal(test.logged('drafter'), NULL), test.equal(test.logged('mentioned'), 'fay');

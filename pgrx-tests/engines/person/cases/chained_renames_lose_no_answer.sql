-- modules: none
-- A column and a table each get a new name, and then another with its own answer takes the old one.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE letters (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, reader_id int NOT NULL REFERENCES users);
CREATE TABLE posts (id int PRIMARY KEY, author_id int NOT NULL REFERENCES users);
CREATE TABLE drafts (id int PRIMARY KEY, clerk_id int NOT NULL REFERENCES users);
SELECT count(*) FROM declare_people('users');
SELECT declare_rows('letters', 'user_id', 'own'), declare_rows('drafts', 'clerk_id', 'no');
ALTER TABLE letters RENAME user_id TO writer_id;
ALTER TABLE letters RENAME reader_id TO user_id;
ALTER TABLE posts RENAME TO articles;
ALTER TABLE drafts RENAME TO posts;
SELECT test.equal(string_agg(substr(table_name, 8) || '.' || column_name, ' '), 'articles.author_id letters.writer_id users.id')
FROM personal_data() WHERE exported;
SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE check_name IN ('rule_lost', 'personal_data');

-- modules: none
-- Only moderators connect circles to people. The letters in a circle are other people's, and so are
-- the attachments and the stationery of those letters.
\ir ../lines.sql
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE circles (id int PRIMARY KEY, name text);
CREATE TABLE moderators (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, circle_id int REFERENCES circles);
CREATE TABLE papers (id int PRIMARY KEY, color text);
CREATE TABLE letters (id int PRIMARY KEY, circle_id int NOT NULL REFERENCES circles ON DELETE CASCADE, paper_id int REFERENCES papers, body text);
CREATE TABLE attachments (id int PRIMARY KEY, letter_id int REFERENCES letters, path text);
SELECT community_core.audit_tables();
SELECT community_core.declare_people('users');

SELECT test.equal(test.listed(), NULL);
SELECT community_core.declare_rows('circles', 'moderators.circle_id', 'shared');
SELECT test.equal(test.listed(), NULL);

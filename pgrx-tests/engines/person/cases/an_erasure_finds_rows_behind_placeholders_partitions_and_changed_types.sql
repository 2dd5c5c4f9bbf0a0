-- modules: none
-- User 7 has a comment whose key becomes 0, an event whose key only a partition has, and polymorphic rows.
-- An enum's label is renamed, and one table is dropped. Another comment went to a user who was deleted earlier.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE comments (id int PRIMARY KEY, user_id int, body text);
CREATE TABLE events (id int PRIMARY KEY, user_id int, body text) PARTITION BY RANGE (id);
CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (0) TO (10);
ALTER TABLE events_1 ADD FOREIGN KEY (user_id) REFERENCES users ON DELETE CASCADE;
CREATE TYPE state AS ENUM ('new', 'done');
CREATE TABLE notes (id int PRIMARY KEY, owner_type text, owner_id int, state state, body text);
CREATE TABLE drafts (id int PRIMARY KEY, owner_type text, owner_id int, body text);
SELECT audit_tables(), declare_people('users');
SELECT declare_rows('comments', 'user_id', 'own'), declare_rows('notes', 'owner_id', 'own'), declare_rows('drafts', 'owner_id', 'own');
\ir ../removal_functions.sql
INSERT INTO users VALUES (7), (8);
INSERT INTO comments VALUES (1, 7, 'comment'), (2, 7, 'handed over');
INSERT INTO events VALUES (1, 7, 'event');
INSERT INTO notes VALUES (1, 'User', 7, 'new', 'note'), (2, 'Team', 7, 'new', 'team note');
INSERT INTO drafts VALUES (1, 'User', 7, 'draft'), (2, 'Team', 7, 'team draft');
SELECT test.equal(count(*), 1, 'exported events') FROM export_person_of('users', '7') WHERE table_name ~ 'events';

DELETE FROM notes \; DELETE FROM drafts \; UPDATE comments SET user_id = 8 WHERE id = 2;
DELETE FROM users WHERE id = 8;
ALTER TYPE state RENAME VALUE 'new' TO 'open';
ALTER TABLE drafts RENAME owner_type TO kind;
DROP TABLE drafts;
UPDATE comments SET user_id = 0 WHERE user_id = 7 \; DELETE FROM users;
SELECT erase_person('users', '7');
SELECT test.equal(test.logged('body'), 'handed over, team draft, team note');

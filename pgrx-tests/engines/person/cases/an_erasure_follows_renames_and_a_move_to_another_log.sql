-- modules: none
-- Audited files belong to users through posts, without foreign keys. Between the deletions of two
-- users, tables and columns are renamed and the files move to a new log.
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id bigint);
CREATE TABLE files (id int PRIMARY KEY, post_id int, body text);
SELECT audit_changes('files', erasable => true), count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_personal_data('posts', 'user_id'), declare_parent('files', 'post_id', 'posts');
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO posts VALUES (1, 1), (2, 2), (3, 3);
INSERT INTO files VALUES (1, 1, 'ada'), (2, 2, 'bob'), (3, 3, 'cy');
CREATE VIEW logged AS SELECT string_agg(DISTINCT image ->> 'body', ' ') AS texts FROM audit_log, unnest(ARRAY[old_data, new_data]) image;
DELETE FROM users WHERE id = 1;
DELETE FROM posts WHERE id = 1;
DELETE FROM files WHERE id = 2;

ALTER TABLE files RENAME TO uploads;
ALTER TABLE uploads RENAME post_id TO article_id;
ALTER TABLE posts RENAME TO articles;
ALTER TABLE articles RENAME id TO number;
DELETE FROM uploads WHERE id = 1;
SELECT test.equal(sum(count), 1, 'the note has its keys') FROM verify_erasure('users', '1');
CALL maintain();
SELECT test.equal(texts, 'bob cy') FROM logged;

-- Only the former log has Bob's file, and under the former names.
CREATE TABLE new_log (LIKE audit_log INCLUDING ALL);
SELECT create_audit_log('new_log', erasable => '{actor_id,old_data,new_data}'), audit_changes('uploads', 'new_log');
SELECT test.equal(sum(count), 2, 'entries of Bob in the former log') FROM verify_erasure('users', '2') WHERE (table_name, found_in) = ('public.uploads', 'log');
SELECT set_option('audit_log', 'hold', 'A dispute');
SELECT test.fails($$SELECT erase_person('users', '2')$$, '55000', 'audit_log');
SELECT set_option('audit_log', 'hold', NULL);
DELETE FROM users WHERE id = 2;
SELECT test.equal(texts, 'cy') FROM logged;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

-- modules: none
-- slow
-- Audited files belong to users through posts, without foreign keys, and are deleted only after
-- their users. maintain() runs during a legal hold, after it, and 31 days later.
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id bigint, body text);
CREATE TABLE files (id int PRIMARY KEY, post_id int, body text);
SELECT audit_changes('files', erasable => true), count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_personal_data('posts', 'user_id'), declare_parent('files', 'post_id', 'posts');
CREATE VIEW logged AS SELECT string_agg(DISTINCT image ->> 'body', ' ') AS texts FROM audit_log, unnest(ARRAY[old_data, new_data]) image;
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO posts VALUES (1, 1), (2, 2), (3, 3);
INSERT INTO files VALUES (1, 1, 'ada'), (2, 2, 'bob'), (3, 3, 'cy'), (4, 1, 'ada'), (5, 1, 'ada');
DELETE FROM users WHERE id IN (1, 3);
DELETE FROM posts WHERE id <> 2;
INSERT INTO users VALUES (3);
UPDATE files SET body = 'moderated' WHERE id = 5;
DELETE FROM files WHERE id IN (1, 3);
UPDATE files SET body = NULL WHERE id = 5;

SELECT set_option('audit_log', 'hold', 'A dispute');
CALL maintain();
SELECT test.equal(texts, 'ada bob cy moderated', 'a hold') FROM logged;
SELECT set_option('audit_log', 'hold', NULL);
CALL maintain();
SELECT test.equal(string_agg(DISTINCT record_id, ' '), '2 3 5', 'live rows and a returned id stay') FROM audit_log WHERE coalesce(old_data, new_data) IS NOT NULL;
SELECT test.equal(count(*), 0, 'an idle run') FROM maintenance_tasks() task WHERE task ~ 'erasure';

DELETE FROM files WHERE id = 4;
UPDATE community_state.erasure SET erased_at = erased_at - interval '31 days', searched_at = searched_at - interval '25 hours';
CALL maintain();
SELECT test.equal(count(*), 0, 'entries with old values of file 4') FROM audit_log WHERE record_id = '4' AND old_data IS NOT NULL;
SELECT test.equal(count(*), 0, 'erasures still remembered') FROM community_state.erasure;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

-- Two people leave together, and their reviews stay without them for a while.
CREATE TABLE reviews (id int PRIMARY KEY, author_id bigint REFERENCES users ON DELETE SET NULL, body text);
INSERT INTO reviews VALUES (1, 2, 'bob'), (2, 3, 'cy'), (3, NULL, 'guest');
SELECT audit_changes('reviews', erasable => true), declare_rows('reviews', 'author_id', 'own');
DELETE FROM users;
DELETE FROM reviews;
CALL maintain();
SELECT test.equal(string_agg(old_data ->> 'body', ' '), 'guest') FROM audit_log WHERE table_name = 'reviews';

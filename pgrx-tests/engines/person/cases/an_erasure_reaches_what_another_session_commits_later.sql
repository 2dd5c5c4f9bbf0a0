-- modules: none
-- slow
-- A user is deleted while a second session has uncommitted rows of theirs, and maintain() runs on
-- the following days. Another user's erasure then meets a concurrent erasure and a rewrite of the
-- log.
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id bigint, body text);
CREATE TABLE files (id int PRIMARY KEY, post_id int, body text);
SELECT audit_changes('posts', erasable => true), audit_changes('files', erasable => true), count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_personal_data('posts', 'user_id'), declare_parent('files', 'post_id', 'posts');
CREATE VIEW logged AS SELECT string_agg(DISTINCT image ->> 'body', ' ') AS texts FROM audit_log, unnest(ARRAY[old_data, new_data]) image;
CREATE PROCEDURE next_day() LANGUAGE sql AS $$ UPDATE community_state.erasure SET searched_at = searched_at - interval '25 hours' $$;
INSERT INTO users VALUES (1), (2);
INSERT INTO posts VALUES (2, 2, 'bob');
\ir ../../ddl/session.sql

-- A request of the person is still running during the deletion and the first search.
SELECT test.dblink_exec($$BEGIN; INSERT INTO posts VALUES (1, 1, 'post'); INSERT INTO files VALUES (1, 1, 'file')$$);
DELETE FROM users WHERE id = 1;
CALL maintain();
SELECT test.dblink_exec('COMMIT');
DELETE FROM posts;
CALL next_day();
CALL maintain();
SELECT test.equal(texts, 'bob file') FROM logged;
DELETE FROM files;
CALL next_day();
CALL maintain();
SELECT test.equal(texts, 'bob', 'the note has the key of the erased post') FROM logged;

-- A second erasure waits for the first, and does not pass its entries by.
SELECT test.dblink_exec($$BEGIN; DO 'BEGIN PERFORM community_core.erase_person(''users'', ''2''); END'$$);
SET lock_timeout = '20ms';
SELECT test.fails($$SELECT erase_person('users', '2')$$, '55P03');
RESET lock_timeout;
SELECT test.dblink_exec('ROLLBACK');

-- A rewritten log looks empty to an older snapshot.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.commits('ALTER TABLE audit_log ADD noise float8 DEFAULT random()');
SELECT test.fails($$SELECT erase_person('users', '2')$$, '40001');
COMMIT;
SELECT test.equal(sum(erased), 2, 'entries erased') FROM erase_person('users', '2');
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

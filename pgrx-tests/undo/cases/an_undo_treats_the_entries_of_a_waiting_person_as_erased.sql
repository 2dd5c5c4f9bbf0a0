-- modules: none
-- slow
-- Rows are changed by mistake, and some of their owners are deleted afterwards, while the log has erase_after.
\ir ../../engines/person/delay.sql
CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, body text);
ALTER TABLE users ADD UNIQUE (body);
SELECT audit_changes('posts', erasable => true), declare_rows('posts', 'user_id', 'own');
CREATE FUNCTION test.outcomes(target regclass, context text) RETURNS text LANGUAGE sql SET client_min_messages = error
RETURN (SELECT string_agg(concat_ws(' ', split_part(table_name, '.', 2), key, outcome), ', ' ORDER BY table_name, key, outcome)
        FROM revert_changes(target, context => context, confirm => '{partial}'));
SELECT test.join(1, 'ada'), test.join(2, 'bob'), test.join(3, 'cyd'), test.join(4, 'dee');
INSERT INTO posts SELECT id, id, body FROM users;

SET community_core.audit_context = 'diaries';
DELETE FROM diaries WHERE id <= 2;
SET community_core.audit_context = 'posts';
UPDATE posts SET body = NULL WHERE id <= 2;
SET community_core.audit_context = 'ada leaves';
DELETE FROM users WHERE id = 1;
RESET community_core.audit_context;
INSERT INTO users VALUES (1, 'a newcomer with her id');

SELECT test.equal(test.outcomes('diaries', 'diaries'), 'diaries 1 erasure waiting, diaries 2 reverted, pages 1 erasure waiting, pages 2 reverted');
SELECT test.equal(test.outcomes('posts', 'posts'), 'posts 1 erasure waiting, posts 2 reverted');
SELECT entry AS of_diary FROM audit_feed('diaries', '1') WHERE operation = 'DELETE' \gset
SELECT test.fails(format($$SELECT restore_row('diaries', '1', %L)$$, :'of_diary'), '55000', 'erasure is waiting');
SELECT test.fails(format($$SELECT undo_transaction('diaries', %L)$$, :'of_diary'), '55000', 'erasure is waiting');

-- As the hint says, the rows can be reverted once the deletion is.
UPDATE users SET id = 9 WHERE id = 1;
SELECT test.equal(test.outcomes('users', 'ada leaves'), 'posts 1 reverted, users 1 reverted');
SELECT test.equal(test.outcomes('posts', 'posts'), 'posts 1 reverted, posts 2 already reverted');
SELECT test.equal(body, 'ada') FROM posts WHERE id = 1;

-- One request blanks the posts of two people, and then deletes them. Only Dee can return, because Cyd's name is taken.
SET community_core.audit_context = 'purge';
UPDATE posts SET body = NULL WHERE id >= 3;
DELETE FROM users WHERE id IN (3, 4);
RESET community_core.audit_context;
INSERT INTO users VALUES (5, 'cyd');
SELECT test.outcomes('users', 'purge') AS outcomes \gset
SELECT test.holds(:'outcomes' ~ 'posts 3 erasure waiting.*users 3 value taken, users 4 reverted', :'outcomes');
SELECT test.equal(array_agg(body ORDER BY id), '{ada,bob,NULL,dee}', 'the bodies of the posts') FROM posts;
SELECT test.equal(test.waiting(), 1, 'waiting people');

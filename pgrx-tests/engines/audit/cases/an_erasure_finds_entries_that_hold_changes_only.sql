-- modules: none
-- The log of posts stores only changed columns, so its UPDATE entries lack author_id. One author is
-- erased with erase_person, and another is deleted.
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, author_id bigint NOT NULL REFERENCES users ON DELETE CASCADE, body text);
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO posts SELECT id, id, 'first of ' || id FROM users;
SELECT audit_changes('posts', erasable => true), set_option('posts', 'record', 'changes'), count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
UPDATE posts SET body = 'second of ' || id;
CREATE VIEW kept AS SELECT string_agg(DISTINCT record_id, ' ') AS rows FROM audit_log l WHERE l::text ~ '(first|second) of';
SELECT test.equal(count(*), 0, 'no entry names the author') FROM audit_log WHERE new_data ? 'author_id';
SELECT erase_person('users', '1');
SELECT test.equal(rows, '2 3', 'a live row is found in its table') FROM kept;
DELETE FROM users WHERE id = 2;
SELECT test.equal(rows, '3', 'a deleted row is found by its DELETE') FROM kept;
SELECT test.equal(count(*), 0, 'the log verifies') FROM verify_audit();

-- modules: none
-- A script deletes all posts, and a moderator who had edited one of them then closes his account.
-- The key of `posts` is Django's on_delete=SET_NULL, and that of `notes` has the action itself.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, body text, updated_by_id int REFERENCES users DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE notes (id int PRIMARY KEY, body text, updated_by_id int REFERENCES users ON DELETE SET NULL);
SELECT community_core.audit_tables();
SELECT community_core.declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (7);
INSERT INTO posts VALUES (1, 'plain', NULL), (2, 'moderated', 7);
INSERT INTO notes VALUES (1, 'moderated', 7);

SET community_core.audit_context = 'script';
DELETE FROM posts;
DELETE FROM notes;
RESET community_core.audit_context;
DELETE FROM users;

SELECT test.equal(array_agg(outcome ORDER BY key), '{reverted,erased}')
FROM community_core.revert_changes('posts', context => 'script', confirm => '{partial}')
WHERE table_name::text = 'public.posts';
SELECT test.equal(array_agg(notes::text), '{"(1,moderated,)"}') FROM notes;

SELECT community_core.revert_changes('posts', context => 'script', confirm => '{partial, set null posts.updated_by_id}');
SELECT test.equal(array_agg(posts::text ORDER BY id), '{"(1,plain,)","(2,moderated,)"}') FROM posts;

-- modules: none
-- A migration copies comments.user_id to author_id and drops it. Comment 2 was Bob's before it became Ada's.
\ir ../removal.sql
UPDATE comments SET ip = NULL WHERE id = 2;
UPDATE comments SET user_id = 1 WHERE id = 2;
ALTER TABLE comments ADD author_id int REFERENCES users ON DELETE SET NULL;
UPDATE comments SET author_id = user_id;
ALTER TABLE comments DROP user_id;
SELECT declare_rows('comments', 'author_id', 'shared');

UPDATE comments SET ip = NULL;
DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('ip'), '192.0.2.2');

-- modules: none
-- In autocommit mode, an ORM saves each row in a transaction of its own.
\ir ../offers.sql
CREATE TABLE topics (id int PRIMARY KEY, title text);
CREATE TABLE posts (id int PRIMARY KEY, topic_id int REFERENCES topics);
SELECT audit_tables();

-- The conflict is in the transaction that is undone first, and the table has been renamed since.
CALL mistake('job', 'INSERT INTO topics VALUES (1)', 'INSERT INTO topics VALUES (2)');
ALTER TABLE topics RENAME TO threads;
INSERT INTO posts VALUES (1, 2);
SELECT test.equal(offer, 'Arguments {"keep_later":["threads.*"],"skip":[]}') FROM refusal(undo());
SELECT test.equal(staying(undo('{threads.*}')), '{threads 2}');
SELECT test.equal(array_agg(id), '{2}') FROM threads;

-- The request has changed only one row of the table.
CALL mistake('job', 'INSERT INTO threads VALUES (3)', $$UPDATE threads SET title = 'New' WHERE id = 3$$, 'DELETE FROM posts');
INSERT INTO posts VALUES (2, 3);
SELECT test.equal(offer, 'Arguments {"keep_later":["threads.*"],"skip":[]}') FROM refusal(undo());

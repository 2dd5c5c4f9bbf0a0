-- modules: none
-- After each transaction, a later change stands in the way of its undo. Each hint is a call of revert_changes.
\ir ../reverting.sql
CREATE TABLE posts (id int PRIMARY KEY, code text UNIQUE, price int);
CREATE TABLE replies (id int PRIMARY KEY, post_id int NOT NULL REFERENCES posts);
CREATE TABLE comments (id int PRIMARY KEY, target_type text, target_id int);
CREATE TABLE "Bob's links" (id int PRIMARY KEY, password text);
SELECT audit_tables();
CREATE FUNCTION whole() RETURNS text LANGUAGE sql
RETURN (SELECT format('SELECT * FROM undo_transaction(%L, %L)', table_name, entry)
        FROM audit_feed('public_audit.audit_log', context => currval('requests')::text) LIMIT 1);

CALL mistake('0', 'INSERT INTO posts VALUES (11), (12)');
INSERT INTO comments VALUES (1, 'Post', 11);
SELECT test.fails(whole(), '55000', 'row 11 of public.posts: it has gained rows of public.comments');
SELECT test.equal(lines(rtrim(split_part(hint, 'run: ', 2), ';')), 'posts 11 still referenced; posts 12 reverted') FROM refusal(whole());
SELECT test.equal(count(*), 2, 'posts after the refusal') FROM posts;

CALL mistake('0', $$UPDATE posts SET code = 'c' || id, price = 1$$);
CALL mistake('0', 'UPDATE posts SET code = NULL, price = 2');
INSERT INTO posts VALUES (13, 'c11');
SELECT test.fails(whole(), '23505', 'another row has its value of \(code\)');
UPDATE posts SET price = 3 WHERE id = 12;
SELECT test.fails(whole(), '55000', 'column "price" has changed since');

INSERT INTO replies VALUES (21, 13);
CALL mistake('0', 'DELETE FROM replies');
DELETE FROM posts WHERE id = 13;
SELECT test.fails(whole(), '23503', 'missing row of public.posts');

INSERT INTO "Bob's links" VALUES (31, 'a hash');
CALL mistake('0', $$DELETE FROM "Bob's links"$$);
SELECT test.fails(whole(), '55000', 'needs the confirmation.*inexact');
SELECT split_part(hint, 'run: ', 2) FROM refusal(whole()) \gexec
SELECT test.equal(count(*), 1, 'links after the hint') FROM "Bob's links";

SELECT test.fails($$SELECT undo_changes('posts', '1')$$, '0A000', 'revert_changes');

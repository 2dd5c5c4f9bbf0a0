-- modules: none
-- slow
\ir ../undoing.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE replies (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, post int REFERENCES posts ON DELETE CASCADE,
                      parent int REFERENCES replies ON DELETE CASCADE, body text);
CREATE TABLE reviews (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, body text);
SELECT audit_changes(target, erasable => true), set_option(target, 'record', 'changes') FROM unnest('{users, posts, replies, reviews}'::regclass[]) target;
SELECT declare_people('users');
SELECT declare_rows('reviews', 'user_id', 'own');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO posts VALUES (1, 1, 'hers'), (2, 2, 'his'), (3, 1, 'hers too'), (4, 3, 'stays');
INSERT INTO replies VALUES (1, 2, 1, NULL, 'a'), (2, 2, NULL, 1, 'b'), (3, 2, 3, NULL, 'c'), (4, 2, NULL, 3, 'd'), (5, 2, 2, NULL, 'e');
INSERT INTO reviews VALUES (1, 1, 'hers');
BEGIN;
UPDATE reviews SET body = 'wrong';
SELECT undo() AS by_erased_entry \gset
DELETE FROM posts WHERE id = 1;
UPDATE replies SET body = 'wrong' WHERE id > 3;
COMMIT;
SELECT confirmed('partial') \gset
DELETE FROM users WHERE id = 1;
SELECT test.fails(:'by_erased_entry', '55000', 'erased');
SELECT test.equal(count(*), 5, 'rows that are erased, or reference an erased one') FROM (:confirmed) AS lines WHERE outcome = 'erased';
SELECT test.equal(string_agg(body, ''), 'e', 'only the rows that need nothing of hers return') FROM replies;
BEGIN;
UPDATE posts SET body = 'wrong' WHERE id = 4;
UPDATE posts SET body = 'wrong' WHERE id = 2;
COMMIT;
SELECT erase_audit_record('posts', '4');
SELECT test.fails(undo(), '55000', 'row 4 .* erased');

CREATE TABLE links (post int REFERENCES posts, tag text, spot point);
SELECT audit_changes('links');
INSERT INTO links VALUES (2, 'a', '(1,2)'), (2, 'a', '(1,2)'), (2, 'a', '(1,2)'), (2, NULL, NULL);
DELETE FROM links WHERE ctid <> '(0,1)';
SELECT undo() \gset
SELECT test.equal(ARRAY[count(*), count(key)], '{3, 0}', 'each deleted copy returns') FROM (:undo) undone;
SELECT test.equal(ARRAY[count(*), count(tag)], '{4, 3}') FROM links;
SELECT test.fails(:'undo', '55000', 'a row like a deleted one');
DELETE FROM links;
CREATE FUNCTION discard() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER discard BEFORE INSERT ON links FOR EACH ROW EXECUTE FUNCTION discard();
SELECT test.fails(undo(), '55000', 'inexact public.links.*DISABLE TRIGGER discard');

CREATE TABLE files (id int PRIMARY KEY, body text, data jsonb);
SELECT audit_changes('files');
INSERT INTO files VALUES (1, repeat('a', 1000001), to_jsonb(repeat('a', 1000001)));
SELECT undo() \gset
BEGIN;
UPDATE files SET body = repeat('b', 1000001);
SELECT test.fails(:'undo', '55000', '"body" has changed since');
ROLLBACK;
:undo;
SELECT test.equal(count(*), 0, 'the insert of hashed values is undone') FROM files;

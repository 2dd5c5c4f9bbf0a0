-- modules: none
-- slow
-- A blog has no foreign keys. Its comments, notes and tags reference posts by the names of their columns.
\ir ../reverting.sql
CREATE TABLE django_content_type (id int PRIMARY KEY, app_label text, model text);
INSERT INTO django_content_type VALUES (7, 'blog', 'image'), (8, 'blog', 'video');
CREATE TYPE model AS ENUM ('POST', 'ORDER');
CREATE TABLE posts (id bigint PRIMARY KEY, parent_id int, wordpress_post_id int, title text);
CREATE TABLE orders (id int PRIMARY KEY);
CREATE TABLE shop_orders (id int PRIMARY KEY);
CREATE TABLE blog_image (id uuid PRIMARY KEY);
CREATE TABLE boards (id int PRIMARY KEY, last_post_id int, moderator_id int, order_id text, name text);
CREATE TABLE comments (id int PRIMARY KEY, target_type text, target_id text, body text);
CREATE TABLE "Likes" (id int PRIMARY KEY, "itemType" model, "itemId" int);
CREATE TABLE notes (id int PRIMARY KEY, content_type_id int REFERENCES django_content_type, object_pk text);
CREATE TABLE posts_tags (post_id int, tag text);
CREATE SCHEMA archive;
CREATE TABLE archive.links (id int PRIMARY KEY, post_id int);
INSERT INTO posts VALUES (1, NULL, 10), (2, NULL, 11);
INSERT INTO boards VALUES (1);
SELECT audit_tables(skip => '{django_content_type}');
SELECT audit_changes(name, 'public_audit.audit_log') FROM unnest('{archive.links, posts_tags}'::regclass[]) name;
SET client_min_messages = error;
GRANT ALL ON ALL TABLES IN SCHEMA public TO authenticated;
GRANT USAGE ON SCHEMA public_audit TO authenticated;
GRANT SELECT ON public_audit.audit_log TO authenticated;
REVOKE ALL ON django_content_type, notes FROM authenticated;

CALL mistake('job', 'INSERT INTO posts (id) SELECT generate_series(10, 19); INSERT INTO orders VALUES (10), (11); INSERT INTO shop_orders VALUES (10), (11)',
                    'INSERT INTO blog_image VALUES (test.id(1)), (test.id(2))');
-- These reference an imported row.
CALL later('1', $$INSERT INTO comments VALUES (1, 'Post', '12'), (2, 'Shop::Order', '10'), (3, 'Billing::Order', '11')$$);
CALL later('2', $$INSERT INTO "Likes" VALUES (1, 'POST', 13)$$);
CALL later('3', $$INSERT INTO notes VALUES (1, 7, test.id(1)), (2, 8, test.id(2))$$);
CALL later('4', 'UPDATE boards SET last_post_id = 14');
CALL later('5', 'INSERT INTO posts VALUES (3, 15)');
CALL later('6', $$INSERT INTO posts_tags VALUES (16, 'a'), (16, 'b'), (17, 'a'); DELETE FROM posts_tags WHERE tag = 'a'$$);
CALL later('7', $$INSERT INTO comments VALUES (4, 'Video', '18')$$);
CALL later('8', $$UPDATE comments SET target_type = 'post' WHERE id = 4$$);
-- These do not: an old number in an edited row, references that are gone again, other names, types and schemas.
CALL later('9', $$UPDATE posts SET title = 'edited' WHERE id < 3; UPDATE boards SET moderator_id = 10, order_id = '10';
                  INSERT INTO comments VALUES (5, 'Post', '19'), (6, 'Post', '19'), (7, 'Post', 'none'), (8, NULL, '19');
                  UPDATE comments SET target_id = '1' WHERE id = 5; DELETE FROM comments WHERE id = 6; INSERT INTO archive.links VALUES (1, 19)$$);
SELECT test.fails(revert('posts'), '55000', 'partial');
SET ROLE authenticated;
SELECT test.equal(lines(revert('posts', '{partial}')),
    format('blog_image %s still referenced by 3; blog_image %s reverted; ', test.id(1), test.id(2)) ||
    'orders 10 reverted; orders 11 still referenced by 1; posts 10 reverted; posts 11 reverted; posts 12 still referenced by 1; '
    'posts 13 still referenced by 2; posts 14 still referenced by 4; posts 15 still referenced by 5; posts 16 still referenced by 6; '
    'posts 17 reverted; posts 18 still referenced by 8; posts 19 reverted; shop_orders 10 still referenced by 1; shop_orders 11 reverted');
RESET ROLE;

-- The request's own children stay with their parent, and keep it.
CALL mistake('job', 'INSERT INTO posts (id) VALUES (20), (21), (22)', $$INSERT INTO comments VALUES (20, 'Post', '20'), (21, 'Post', '21'), (22, 'Post', '22')$$);
CALL later('10', $$UPDATE posts SET title = 'kept' WHERE id = 20; UPDATE comments SET body = 'kept' WHERE id = 21$$);
SELECT test.equal(preview('posts'), 'comments 20 stays with parent by 10; comments 21 changed since by 10; comments 22 reverted; '
                                    'posts 20 changed since by 10; posts 21 still referenced by 10; posts 22 reverted');

-- A loop writes a number before the post that has it. The number blocks only if its row stays.
CALL mistake('job', 'INSERT INTO posts VALUES (30, NULL, 32), (31, NULL, 33)', 'INSERT INTO posts (id) VALUES (32), (33)');
CALL later('12', $$UPDATE posts SET title = 'kept' WHERE id = 31$$);
SELECT test.equal(preview('posts'), 'posts 30 reverted; posts 31 changed since by 12; posts 32 reverted; posts 33 still referenced by 12');

-- A parent is missing only if somebody else has deleted it since. Post 99 never existed, and the request deleted post 42.
INSERT INTO posts (id) VALUES (40), (41), (42), (43);
INSERT INTO comments SELECT n, 'Post', n FROM unnest('{40, 41, 42, 43, 99}'::int[]) n;
UPDATE boards SET last_post_id = 41;
DELETE FROM posts WHERE id = 40;
CALL mistake('job', 'DELETE FROM posts WHERE id IN (42, 43)', $$DELETE FROM comments WHERE id >= 40; UPDATE boards SET last_post_id = 1, name = 'x'$$);
CALL later('13', 'DELETE FROM posts WHERE id = 41');
CALL later('14', $$INSERT INTO posts (id, title) VALUES (43, 'another')$$);
SELECT test.equal(preview('comments'), 'boards 1 {last_post_id} parent missing by 13; boards 1 {name} partly reverted; comments 40 reverted; '
    'comments 41 parent missing by 13; comments 42 reverted; comments 43 stays with parent by 14; comments 99 reverted; '
    'posts 42 reverted; posts 43 value taken by 14');
SELECT test.holds(lines(revert('comments', '{partial, set null comments.target_id}')) ~ 'comments 41 partly reverted');
SELECT test.equal(target_id, NULL) FROM comments WHERE id = 41;

-- An UPDATE of the id alone has the type of the present row.
UPDATE comments SET target_id = '42' WHERE id = 40;
CALL mistake('job', $$UPDATE comments SET target_id = '1', body = 'moved' WHERE id = 40$$);
CALL later('15', 'DELETE FROM posts WHERE id = 42');
SELECT test.equal(preview('comments'), 'comments 40 {body} partly reverted; comments 40 {target_id} parent missing by 15');

-- Rows that the revert's own triggers write block nothing, and no table is scanned.
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO comments SELECT max(id) + 1, 'Post', NEW.id FROM comments;
    RETURN NULL;
END $$;
INSERT INTO "Likes" SELECT n, 'POST', 1 FROM generate_series(2, 3000) n;
ANALYZE "Likes";
CALL mistake('job', 'INSERT INTO posts (id) VALUES (50), (51)', $$UPDATE posts SET title = 'x' WHERE id = 50$$);
CALL later('16', $$INSERT INTO "Likes" VALUES (0, 'POST', 51)$$);
CREATE TRIGGER announce AFTER UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION announce();
CREATE VIEW likes_read AS SELECT seq_tup_read + idx_tup_fetch AS likes FROM pg_stat_xact_user_tables WHERE relname = 'Likes';
BEGIN;
TABLE likes_read \gset
SELECT test.equal(lines(revert('posts', '{partial, skip comments}')), 'posts 50 reverted; posts 50 {title} reverted; posts 51 still referenced by 16');
SELECT test.holds(likes - :likes < 10, 'only the new like is read') FROM likes_read;
COMMIT;

-- A model with a db_table of its own is found by its name, unless that table is another model's.
CREATE TABLE django_flatpage (id int PRIMARY KEY);
SELECT audit_changes('django_flatpage', 'public_audit.audit_log');
INSERT INTO django_content_type VALUES (9, 'flatpages', 'flatpage'), (10, 'blog', 'post'), (11, 'gallery', 'image');
CALL mistake('job', 'INSERT INTO django_flatpage VALUES (1), (2); INSERT INTO posts (id) VALUES (60); INSERT INTO blog_image VALUES (test.id(3))');
CALL later('17', $$INSERT INTO notes VALUES (3, 9, '1'), (4, 10, '60'), (5, 11, test.id(3))$$);
SELECT test.equal(preview('django_flatpage'), format('blog_image %s reverted; ', test.id(3)) ||
    'django_flatpage 1 still referenced by 17; django_flatpage 2 reverted; posts 60 still referenced by 17');

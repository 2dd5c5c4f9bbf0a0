-- modules: none
-- A generic foreign key stores ids of several types as text. The hint adds a generated column, which then serves as the key.
SET search_path = public, community_core;
CREATE TABLE posts (id bigint PRIMARY KEY, title text, likes int NOT NULL DEFAULT 0);
CREATE TABLE files (id uuid PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE "Like" (id serial PRIMARY KEY, "objectId" varchar(255), title text);
INSERT INTO posts VALUES (7, 'seven'), (-7, 'negative'), (9223372036854775807, 'last');
INSERT INTO files VALUES ('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11');
INSERT INTO "Like" ("objectId") SELECT unnest(ARRAY['7', '-7', '9223372036854775807', '9223372036854775808', repeat('9', 200), 'a-slug', '', '-', '7.0', '٧',
    E'7\n', NULL, 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 'A0EEBC999C0B4EF8BB6D6BB9BD380A11', 'g0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11']);

CREATE PROCEDURE follow_hint(call text, argument text) LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    EXECUTE 'SELECT ' || call;
    RAISE 'the call was accepted';
EXCEPTION WHEN datatype_mismatch THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    PERFORM test.holds(hint ~ ('stored generated column.*' || argument), hint);
    EXECUTE substring(hint FROM 'ALTER TABLE.*');
END $$;

CALL follow_hint($$create_rollup('posts', 'likes', 'count(*)', '"Like"', '{objectId}')$$, 'child_key');
CALL follow_hint($$create_rollup('files', 'likes', 'count(*)', '"Like"', '{objectId}')$$, 'child_key');
CREATE INDEX ON "Like" ("objectId_as_bigint");
CREATE INDEX ON "Like" ("objectId_as_uuid");
SELECT create_rollup('posts', 'likes', 'count(*)', '"Like"', '{objectId_as_bigint}'), create_rollup('files', 'likes', 'count(*)', '"Like"', '{objectId_as_uuid}');
SELECT test.equal(array_agg(likes ORDER BY id), '{1,1,1}'), test.equal((SELECT likes FROM files), 2, 'likes of the file') FROM posts;
UPDATE "Like" SET "objectId" = CASE "objectId" WHEN '-7' THEN 'gone' ELSE '7' END WHERE "objectId" IN ('-7', 'a-slug');
SELECT test.equal(array_agg(likes ORDER BY id), '{0,2,1}') FROM posts;

-- In a copy, the parent has the text.
CREATE TABLE bookmarks (id serial PRIMARY KEY, object_id text, title text);
CALL follow_hint($$create_rollup('bookmarks', 'title', 'max(title)', 'posts', '{id}', '{object_id}')$$, 'parent_key');
CREATE INDEX ON bookmarks (object_id_as_bigint);
SELECT create_rollup('bookmarks', 'title', 'max(title)', 'posts', '{id}', '{object_id_as_bigint}');
INSERT INTO bookmarks (object_id) VALUES ('7'), ('a-slug'), ('7');
UPDATE bookmarks SET object_id = '-7' WHERE id = 3;
SELECT test.equal(array_agg(title ORDER BY id), '{seven,NULL,negative}') FROM bookmarks;

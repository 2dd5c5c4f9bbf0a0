-- modules: none
-- Three protected columns of posts, two of them NOT NULL, lose their defaults. status() is read as
-- more roles are granted INSERT.
CREATE TABLE posts (id int PRIMARY KEY, author int NOT NULL, likes int NOT NULL DEFAULT 0, "Seen" date NOT NULL DEFAULT now(), note text DEFAULT '');
SELECT community_core.protect_columns('posts', maintained => '{likes, note}', server => '{Seen}', immutable => '{author}');
CREATE VIEW missing AS
SELECT string_agg(name[1], ' ' ORDER BY name[1] COLLATE "C")
FROM community_core.status(), regexp_matches(detail, '"(\w+)" of public.posts is NOT NULL and has no default', 'g') AS name;

ALTER TABLE posts ALTER likes DROP DEFAULT, ALTER "Seen" DROP DEFAULT, ALTER note DROP DEFAULT;
SELECT test.equal((TABLE missing), NULL, 'only the owner inserts');
GRANT INSERT ON posts TO service_role;
SELECT test.equal((TABLE missing), 'likes');
GRANT INSERT ON posts TO authenticated;
SELECT test.equal((TABLE missing), 'Seen likes');
ALTER TABLE posts ALTER "Seen" SET DEFAULT now();

-- A protected rollup fills its column.
CREATE TABLE likes (post_id int REFERENCES posts);
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes');
SELECT test.equal((TABLE missing), NULL);
SET ROLE authenticated;
INSERT INTO posts VALUES (1, 7, 1000);

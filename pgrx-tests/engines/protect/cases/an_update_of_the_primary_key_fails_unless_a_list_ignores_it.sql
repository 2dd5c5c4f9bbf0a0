-- modules: none
-- No list has the key of tags, and the key of notes is maintained.
CREATE TABLE tags (name text PRIMARY KEY, slug text UNIQUE, uses int DEFAULT 0);
CREATE TABLE notes (id int PRIMARY KEY DEFAULT 1);
SELECT community_core.protect_columns('tags', maintained => '{uses}'), community_core.protect_columns('notes', maintained => '{id}');
INSERT INTO tags VALUES ('Rust', 'rust');
INSERT INTO notes VALUES (1);
GRANT ALL ON tags, notes TO anon;
SET ROLE anon;
SELECT test.fails($$UPDATE tags SET name = 'Go'$$, '42501', '"name" of public.tags cannot be changed');
UPDATE tags SET name = 'Rust';
INSERT INTO tags VALUES ('Go', 'rust') ON CONFLICT (slug) DO UPDATE SET name = excluded.name;
UPDATE notes SET id = 2;
SELECT test.equal(name || id, 'Rust1') FROM tags, notes;

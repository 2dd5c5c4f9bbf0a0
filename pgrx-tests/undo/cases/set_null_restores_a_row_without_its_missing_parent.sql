-- modules: none
-- Pages are deleted. The last editor of one is then erased, and the section of another is deleted. No key has an ON DELETE action.
\ir ../reverting.sql
CREATE TABLE staff (id bigint PRIMARY KEY, name text);
CREATE TABLE sections (id int PRIMARY KEY);
CREATE TABLE pages (id int PRIMARY KEY, title text, updated_by_id bigint REFERENCES staff, section_id int REFERENCES sections);
CREATE TABLE pictures (id int PRIMARY KEY, page_id int NOT NULL REFERENCES pages);
SELECT audit_tables(), declare_people('staff');
SELECT test.erase_at_commit();
INSERT INTO staff VALUES (1, 'Orla'), (2, 'Finn');
INSERT INTO sections VALUES (1);
INSERT INTO pages VALUES (1, 'Hours', 1, NULL), (2, 'Prices', 2, 1), (3, 'Contact', 2, NULL);
INSERT INTO pictures VALUES (1, 1);
CALL mistake('job', 'DELETE FROM pictures; DELETE FROM pages');
DELETE FROM staff WHERE id = 1;
DELETE FROM sections;

SELECT test.fails(revert('pages', ARRAY['set null ' || name], true), '22023', 'not a nullable column of a foreign key')
FROM unnest('{pages.title, pages.id, pictures.page_id, pages.editor_id, books.id, pages, ""}'::text[]) name;
SELECT test.equal(preview('pages'), 'pages 1 erased; pages 2 parent missing; pages 3 reverted; pictures 1 erased');
SELECT lines(revert('pages', '{set null pages.updated_by_id}', dry_run => true)) AS previewed \gset
SELECT test.equal(:'previewed'::text,
    'pages 1 partly reverted; pages 1 {updated_by_id} parent missing; pages 2 parent missing; pages 3 reverted; pictures 1 reverted');

-- The hint keeps the item.
SELECT substring(hint FROM '\{.*\}') AS offered FROM refusal(revert('pages', '{set null pages.updated_by_id}')) \gset
SELECT test.equal(lines(revert('pages', :'offered')), :'previewed');
SELECT lines(revert('pages', '{partial, set null pages.updated_by_id, set null public.pages.section_id}'));
SELECT test.equal(array_agg(pages::text ORDER BY id), '{"(1,Hours,,)", "(2,Prices,2,)", "(3,Contact,2,)"}') FROM pages;

-- A repeated call gives the same reason for a polymorphic key.
CREATE TABLE albums (id int PRIMARY KEY);
CREATE TABLE stickers (id int PRIMARY KEY, target_type text, target_id int);
SELECT community_core.audit_tables();
INSERT INTO albums VALUES (1);
INSERT INTO stickers VALUES (1, 'Album', 1);
SET community_core.audit_context = 'stickers';
DELETE FROM stickers;
RESET community_core.audit_context;
DELETE FROM albums;
CREATE FUNCTION restore_stickers(is_dry boolean) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(outcome, ', ' ORDER BY outcome)
    FROM community_core.revert_changes('stickers', context => 'stickers', confirm => '{partial, set null stickers.target_id}', dry_run => is_dry) $$;
SELECT test.equal(restore_stickers(false), 'parent missing, partly reverted');
SELECT test.holds(outcomes ~ 'parent missing', outcomes) FROM restore_stickers(true) AS outcomes;

-- modules: none
-- A row with enum columns is deleted, the enum type is replaced, and the deletion is undone. The
-- first migration is how Prisma drops a label.
CREATE TYPE stage AS ENUM ('draft', 'gone');
CREATE TABLE pages (id int PRIMARY KEY, stage stage, stages stage[], title text);
INSERT INTO pages VALUES (1, 'draft', '{draft}', 'good');
SELECT community_core.audit_tables('{pages}');
DELETE FROM pages;
BEGIN;
CREATE TYPE stage_new AS ENUM ('draft');
ALTER TABLE pages ALTER stage TYPE stage_new USING stage::text::stage_new, ALTER stages TYPE stage_new[] USING stages::text::stage_new[];
ALTER TYPE stage RENAME TO stage_old;
ALTER TYPE stage_new RENAME TO stage;
DROP TYPE stage_old;
COMMIT;
SELECT community_core.undo_transaction('pages', (SELECT entry FROM community_core.audit_feed('pages') LIMIT 1));
SELECT test.equal((SELECT pages::text FROM pages), '(1,draft,{draft},good)');

-- Drizzle goes by way of text.
\set undo 'SELECT community_core.undo_transaction(''pages'', (SELECT entry FROM community_core.audit_feed(''pages'') LIMIT 1))'
DELETE FROM pages;
ALTER TABLE pages ALTER stage TYPE text, ALTER stages TYPE text[];
DROP TYPE stage;
CREATE TYPE stage AS ENUM ('live', 'draft');
ALTER TABLE pages ALTER stage TYPE stage USING stage::stage, ALTER stages TYPE stage[] USING stages::stage[];
:undo;
SELECT test.equal((SELECT pages::text FROM pages), '(1,draft,{draft},good)');
DELETE FROM pages;
SELECT test.fails(format('ALTER TABLE pages ALTER %s; %s', change, :'undo'), '55000', 'converted')
FROM unnest(ARRAY['stage TYPE text USING upper(stage::text)', 'stage TYPE varchar(2) USING stage::varchar(2)', 'stages TYPE text']) change;

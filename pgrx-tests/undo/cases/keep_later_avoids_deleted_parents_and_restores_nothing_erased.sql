-- modules: none
-- Requests edit or delete rows that reference a theme or a staff member. These parent rows are then
-- deleted, and the requests are undone with keep_later on the foreign key columns.
\ir ../undoing.sql
SELECT format('GRANT CREATE ON DATABASE %I TO authenticated', current_database()) \gexec
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE staff (id uuid PRIMARY KEY);
CREATE TABLE themes (code text UNIQUE);
CREATE TABLE pages (id int PRIMARY KEY, body text, updated_by uuid REFERENCES staff ON DELETE SET NULL, editor text,
                    theme text REFERENCES themes (code) DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE styles (id int PRIMARY KEY, theme text REFERENCES themes (code) ON DELETE CASCADE);
CREATE TABLE drafts (id int PRIMARY KEY, staff_id uuid REFERENCES staff ON DELETE SET NULL, body text);
INSERT INTO staff VALUES (test.id(1)), (test.id(2));
INSERT INTO themes VALUES ('dark'), ('light');
INSERT INTO pages VALUES (70, 'good', test.id(1), 'Ada', NULL), (71, 'good', test.id(1), 'Ada', NULL),
                         (72, 'good', NULL, NULL, 'dark'), (73, 'good', NULL, NULL, 'light');
INSERT INTO styles VALUES (60, 'dark');
INSERT INTO drafts VALUES (80, test.id(1), 'private');
SELECT audit_tables();
SELECT declare_people('staff');
SELECT test.erase_at_commit();
SELECT format('SET community_core.audit_context = %L', context), statement FROM (VALUES
    ('edit', $$UPDATE pages SET body = 'bad', updated_by = test.id(2), editor = 'Bob' WHERE id = 70$$),
    ('page', 'DELETE FROM pages WHERE id = 71'), ('themed', 'DELETE FROM pages WHERE id > 71'), ('style', 'DELETE FROM styles'),
    ('draft', 'DELETE FROM drafts'), ('', $$DELETE FROM themes WHERE code = 'dark'$$)) AS request (context, statement) \gexec
CREATE FUNCTION undo(context text, keep_later text) RETURNS text LANGUAGE sql
RETURN format($$SELECT community_core.undo_changes('pages', context => %L, keep_later => %L)$$, context, keep_later);

SELECT test.equal(conflicts(undo('themed', '{}')), 'public.pages, row 72: foreign key (theme) would reference a deleted row of public.themes
Arguments for undo_changes: {"keep_later":["pages.theme"],"skip":[]}');
SELECT test.equal(array_agg(key || kept::text ORDER BY key), ARRAY['72{theme}', '73{}'])
FROM undo_changes('pages', context => 'themed', keep_later => '{pages.theme}');
SELECT test.equal(array_agg(theme ORDER BY id), '{NULL, light}') FROM pages WHERE id > 71;
SELECT test.fails(undo('style', '{styles.theme}'), '23503');

-- Ada's draft stays deleted during the hold, until the deferred erasure, and afterwards.
SELECT set_option('public_audit.audit_log', 'hold', 'Inquiry');
DELETE FROM staff WHERE id = test.id(1);
SELECT test.fails(undo('draft', '{drafts.staff_id}'), '23503');
SELECT set_option('public_audit.audit_log', 'hold', NULL);
SELECT test.fails(undo('draft', '{drafts.staff_id}'), '23503');
RESET ROLE;
CALL maintain();
SET ROLE authenticated;
SELECT test.fails(undo('draft', '{drafts.staff_id}'), '55000', 'erased');

SELECT undo('edit', '{pages.updated_by, pages.editor}') \gexec
SELECT test.holds((body, updated_by, editor) = ('good', test.id(2), 'Bob')) FROM pages WHERE id = 70;
SELECT test.holds(conflicts(undo('page', '{}')) ~ '"keep_later":\["pages.updated_by"\]');
SELECT undo('page', '{pages.updated_by}') \gset
\set said `psql -qXAt -c :'undo' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*"updated_by" is NULL.*such as a name', :'said');
SELECT test.equal(count(*), 1, 'restored pages with an editor but no updated_by') FROM pages WHERE id = 71 AND updated_by IS NULL AND editor = 'Ada';

-- modules: none
-- Requests edit or delete rows that reference a theme or a staff member. These parent rows are then
-- deleted, and the requests are reverted with NULL in the foreign key columns.
\ir ../undoing.sql
SELECT format('GRANT CREATE ON DATABASE %I TO authenticated', current_database()) \gexec
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE staff (id uuid PRIMARY KEY);
CREATE TABLE themes (code text UNIQUE);
CREATE TABLE pages (id int PRIMARY KEY, body text, updated_by uuid REFERENCES staff ON DELETE SET NULL, editor text,
                    theme text REFERENCES themes (code) DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE drafts (id int PRIMARY KEY, staff_id uuid REFERENCES staff ON DELETE SET NULL, body text);
INSERT INTO staff VALUES (test.id(1)), (test.id(2));
INSERT INTO themes VALUES ('dark'), ('light');
INSERT INTO pages VALUES (70, 'good', test.id(1), 'Ada', NULL), (71, 'good', test.id(1), 'Ada', NULL),
                         (72, 'good', NULL, NULL, 'dark'), (73, 'good', NULL, NULL, 'light');
INSERT INTO drafts VALUES (80, test.id(1), 'private');
SELECT audit_tables();
SELECT declare_people('staff');
SELECT declare_rows('drafts', 'staff_id', 'own');
SELECT test.erase_at_commit();
SELECT format('SET community_core.audit_context = %L', context), statement FROM (VALUES
    ('edit', $$UPDATE pages SET body = 'bad', updated_by = test.id(2), editor = 'Bob' WHERE id = 70$$),
    ('page', 'DELETE FROM pages WHERE id = 71'), ('themed', 'DELETE FROM pages WHERE id > 71'),
    ('draft', 'DELETE FROM drafts'), ('', $$DELETE FROM themes WHERE code = 'dark'$$)) AS request (context, statement) \gexec
CREATE FUNCTION outcomes(context text, VARIADIC items text[]) RETURNS text LANGUAGE sql SET client_min_messages = error
RETURN (SELECT string_agg(key || ' ' || outcome, ', ' ORDER BY key, outcome)
        FROM revert_changes('public_audit.audit_log', context => context, dry_run => true, confirm => items));
SELECT test.equal(outcomes('themed', 'set null pages.theme'), '72 parent missing, 72 partly reverted, 73 reverted');

-- Ada's draft stays deleted during the hold, until the deferred erasure, and afterwards.
SELECT set_option('public_audit.audit_log', 'hold', 'Inquiry');
DELETE FROM staff WHERE id = test.id(1);
SELECT test.holds(outcomes('draft', 'partial') !~ 'reverted');
SELECT set_option('public_audit.audit_log', 'hold', NULL);
SELECT test.holds(outcomes('draft', 'partial') !~ 'reverted');
RESET ROLE;
CALL maintain();
SET ROLE authenticated;
SELECT test.equal(outcomes('draft', 'partial'), '80 erased');

SELECT revert_changes('pages', context => 'edit', confirm => '{partial}');
SELECT test.holds((body, updated_by) = ('good', test.id(2))) FROM pages WHERE id = 70;
\set undo 'SELECT community_core.revert_changes(''pages'', context => ''page'', confirm => ''{partial}'')'
\set said `psql -qXAt -c :'undo' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*"updated_by" is NULL.*such as a name', :'said');
SELECT test.equal(count(*), 1, 'restored pages with an editor but no updated_by') FROM pages WHERE id = 71 AND updated_by IS NULL AND editor = 'Ada';

-- remove_module refuses to break the owner's objects, to drop the owner's table, and to drop a log
-- slow
-- under a legal hold. The removal succeeds after the step that each error asks for.
\ir ../ordinary_owner.sql
SELECT community_core.install_module('tenancy', 'public');
\set keep 'SELECT community_core.remove_module(''public'')'
\set drop 'SELECT community_core.remove_module(''public'', true)'

CREATE TABLE memos (organization_id uuid);
CREATE POLICY ours ON memos USING (organization_id = current_organization_id());
SELECT test.fails(:'keep', '2BP01', 'current_organization_id'), test.fails(:'drop', '2BP01', 'current_organization_id');
DROP POLICY ours ON memos;
ALTER TABLE memos ALTER organization_id SET DEFAULT current_organization_id();
SELECT test.fails(:'keep', '2BP01', 'current_organization_id');
DROP TABLE memos;

SELECT community_core.set_option('audit_logs', 'hold', 'Case 12');
SELECT test.fails(:'drop', '55000', 'public.audit_logs.*legal hold: Case 12');
:keep;
SELECT test.fails(:'drop', '55000', 'legal hold');
SELECT community_core.install_module('tenancy', 'public');
SELECT community_core.set_option('audit_logs', 'hold', NULL);

-- The second removal does nothing.
:keep;
:keep;
DROP TABLE activities;
CREATE TABLE activities (id uuid PRIMARY KEY, trail text);
SELECT test.fails(:'drop', '55000', 'public.activities.*Rename');
SAVEPOINT replaced;
ALTER TABLE activities RENAME TO hikes;
:drop;
SELECT test.equal(ARRAY(SELECT tablename::text FROM pg_tables WHERE schemaname = 'public'), '{hikes}');

-- A new installation adopts the owner's table, so that it stays closed and is never dropped.
ROLLBACK TO replaced;
SELECT community_core.install_module('tenancy', 'public');
SELECT test.holds(NOT has_table_privilege('authenticated', 'activities', 'SELECT'), 'the table is closed');
:drop;
SELECT test.equal(ARRAY(SELECT tablename::text FROM pg_tables WHERE schemaname = 'public'), '{activities}');
ROLLBACK;

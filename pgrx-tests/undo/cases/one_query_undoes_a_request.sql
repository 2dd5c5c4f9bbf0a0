-- modules: none
-- A request renames two shops twice, in two transactions. undo_transaction is called repeatedly for
-- one of them, and then for every entry that audit_feed lists for the request.
\ir ../undoing.sql
CREATE TABLE shops (id int PRIMARY KEY, name text);
SELECT audit_changes('shops');
INSERT INTO shops VALUES (1, 'Loom'), (2, 'Mill');
SET community_core.audit_context = 'r1';
UPDATE shops SET name = 'Weft';
UPDATE shops SET name = 'Warp';
RESET community_core.audit_context;
SELECT undo() \gset
BEGIN;
SAVEPOINT preview;
SELECT test.equal(count(*), 2, 'rows changed by the first undo') FROM (:undo) undone;
SELECT test.equal(count(*), 0, 'a repeated undo returns no rows') FROM (:undo) undone;
ROLLBACK TO preview;
SELECT test.equal(count(*), 2, 'an undo that was rolled back does not count') FROM (:undo) undone;
SELECT undo() \gexec
SELECT test.equal(count(*), 2, 'nor does one that was undone') FROM (:undo) undone;
ROLLBACK;
SELECT test.equal(count(*), 4, 'changes undone for the whole request')
FROM audit_feed('audit_log', context => 'r1', page_size => NULL) AS change, undo_transaction(change.table_name, change.entry);
SELECT test.equal(array_agg(name ORDER BY id), '{Loom, Mill}') FROM shops;
SELECT test.fails(:'undo', '55000', 'changed since');

-- These entries stand for the deletion of 4,500,000 rows. They are never sealed.
BEGIN;
SET LOCAL session_replication_role = replica;
INSERT INTO audit_log (transaction_id, table_schema, table_name, operation, old_data)
SELECT '1', 'public', 'shops', 'DELETE', (SELECT to_jsonb(array_fill(true, '{10000}'))) FROM generate_series(1, 450);
SELECT test.fails(undo(), '54000', '4500000 changes');
ROLLBACK;

-- modules: none
-- slow
-- A DELETE and an UPDATE of all 500 rows of contacts are undone. The table statistics show which
-- scans the undo used.
\ir ../undoing.sql
CREATE TABLE contacts (id int PRIMARY KEY, name text) WITH (autovacuum_enabled = off, fillfactor = 10);
INSERT INTO contacts SELECT generate_series(1, 500);
SELECT audit_changes('contacts');
-- The statistics take the table for empty, as they do after a deletion by mistake.
DELETE FROM contacts;
ANALYZE contacts;
BEGIN;
SELECT undo() \gexec
SELECT test.holds(idx_scan >= 500, 'the index finds the restored rows') FROM pg_stat_xact_user_tables WHERE relname = 'contacts';
COMMIT;
ANALYZE contacts;
SELECT undo() AS second_deletion \gset
UPDATE contacts SET name = 'wrong';
BEGIN;
SELECT undo() \gexec
:second_deletion;
SELECT test.holds(seq_scan < 20, seq_scan || ' scans') FROM pg_stat_xact_user_tables WHERE relname = 'contacts';
COMMIT;

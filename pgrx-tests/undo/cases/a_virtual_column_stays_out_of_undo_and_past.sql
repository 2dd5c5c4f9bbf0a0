-- modules: none
-- A generated column is added to an audited table that has a row. The row is then updated, deleted,
-- brought back by an undo and restored to its first version.
\ir ../undoing.sql
-- PostgreSQL 18 makes a generated column virtual unless it says STORED. Earlier versions have stored ones only.
SELECT current_setting('server_version_num')::int >= 180000 AS has_virtual \gset
CREATE TABLE lines (id int PRIMARY KEY, price int);
SELECT audit_changes('lines'), set_option('lines', 'record', 'changes');
INSERT INTO lines VALUES (1, 3);
\if :has_virtual
ALTER TABLE lines ADD twice int NOT NULL GENERATED ALWAYS AS (2 * price);
SELECT test.equal(count(*), 0, 'no note names the column') FROM audit_log_seal WHERE erasure::text ~ 'twice';
\set row '{"id": 1, "price": 3}'
\else
ALTER TABLE lines ADD twice int NOT NULL GENERATED ALWAYS AS (2 * price) STORED;
\set row '{"id": 1, "price": 3, "twice": 6}'
\endif
SELECT clock_timestamp() AS earlier \gset
UPDATE lines SET price = 4;
DELETE FROM lines;
SELECT undo() \gexec
SELECT test.equal(array_agg(twice), '{8}', 'generated value after the undo') FROM lines;
SELECT test.equal(audit_row_at('lines', '1', :'earlier'), :'row');
SELECT test.equal((SELECT * FROM audit_table_at('lines', :'earlier')), :'row');
SELECT test.equal(restore_row('lines', '1', '1'), :'row');
SELECT test.fails($$SELECT restore_row('lines', '1', '1', '{"twice": 1}')$$, '22023', 'computes');
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording('lines');

-- modules: none
-- An audited copy of invoices is filled without row 3, and takes the name. The original is renamed,
-- and in a second migration dropped.
SET search_path = public, community_core;
CREATE TABLE invoices (id int PRIMARY KEY, cents int);
INSERT INTO invoices VALUES (1, 10);
CREATE TABLE invoices_new (id bigint PRIMARY KEY, cents bigint);
SELECT audit_tables();
INSERT INTO invoices VALUES (2, 20), (3, 30);
SELECT clock_timestamp() AS unfilled \gset
INSERT INTO invoices_new SELECT * FROM invoices WHERE id < 3;
BEGIN;
ALTER TABLE invoices RENAME TO invoices_old;
ALTER TABLE invoices_new RENAME TO invoices;
COMMIT;
SELECT clock_timestamp() AS swapped \gset
SELECT test.fails(format($$SELECT audit_table_at('invoices', %L)$$, :'unfilled'), '55000', 'took the name of another table');
SELECT test.equal(count(*), 2, 'rows after the swap') FROM audit_table_at('invoices', :'swapped');
SELECT test.equal(count(*), 3, 'rows of the original') FROM audit_table_at('invoices_old', :'unfilled');
SELECT test.equal(count(*), 0, 'row 3 left with the original') FROM verify_recording('invoices');

-- Only the copy has an entry about row 1.
SELECT test.fails(format($$SELECT audit_row_at('invoices', '1', %L)$$, :'unfilled'), '55000', 'took the name of another table');
\set said `psql -XAtqc "SELECT community_core.audit_row_at('invoices', '2', :'unfilled'), community_core.audit_row_at('invoices', '1', now())" 2>&1`
SELECT test.equal(:'said'::text, '{"id": 2, "cents": 20}|{"id": 1, "cents": 10}');

-- Only the original has an entry about row 3, which the table no longer contains.
SELECT test.equal(audit_row_at('invoices', '3', now()), NULL);

-- A table that gets its own name back has replaced no other.
ALTER TABLE invoices RENAME TO bills;
ALTER TABLE bills ADD note text;
ALTER TABLE bills RENAME TO invoices;
SELECT test.equal(count(*), 2, 'rows before the two renames') FROM audit_table_at('invoices', :'swapped');

CREATE TABLE invoices_next (LIKE invoices INCLUDING ALL);
SELECT audit_tables();
SELECT clock_timestamp() AS unfilled \gset
INSERT INTO invoices_next TABLE invoices;
DROP TABLE invoices;
ALTER TABLE invoices_next RENAME TO invoices;
SELECT test.fails(format($$SELECT audit_table_at('invoices', %L)$$, :'unfilled'), '55000', 'took the name of another table');

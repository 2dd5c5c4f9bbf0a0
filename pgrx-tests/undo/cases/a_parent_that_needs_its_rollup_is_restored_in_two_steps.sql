-- modules: none
-- No more may be paid than the sum of an invoice's lines. A paid and an unpaid invoice are deleted with their lines.
\ir ../reverting.sql
CREATE TABLE invoices (id int PRIMARY KEY, paid int NOT NULL DEFAULT 0, total int NOT NULL DEFAULT 0, CHECK (paid <= total));
CREATE TABLE positions (id int PRIMARY KEY, invoice_id int NOT NULL REFERENCES invoices ON DELETE CASCADE, amount int NOT NULL);
CREATE INDEX ON positions (invoice_id);
SELECT create_rollup('invoices', 'total', 'sum(amount)', 'positions');
SELECT audit_tables();
INSERT INTO invoices (id) VALUES (1), (2);
INSERT INTO positions VALUES (1, 1, 30), (2, 1, 70), (3, 2, 5);
UPDATE invoices SET paid = 40 WHERE id = 1;
CREATE VIEW state AS SELECT string_agg(invoices::text, ' ' ORDER BY id) FROM invoices;

CALL mistake('job', 'DELETE FROM invoices');
SELECT test.equal(lines(revert('invoices')), 'invoices 1 reverted; invoices 2 reverted; positions 1 reverted; positions 2 reverted; positions 3 reverted');
SELECT test.equal((TABLE state), '(1,40,100) (2,0,5)');
SELECT test.holds(preview('invoices') ~ '^invoices 1 already reverted; invoices 2 already reverted', 'the repeated revert');

CALL mistake('job', 'DELETE FROM invoices');
SELECT undo() \gexec
SELECT test.equal((TABLE state), '(1,40,100) (2,0,5)');

-- An empty maximum is NULL, which passes its CHECK. So the invoice is inserted whole.
ALTER TABLE invoices DROP CONSTRAINT invoices_check, ADD largest int;
SELECT create_rollup('invoices', 'largest', 'max(amount)', 'positions');
ALTER TABLE invoices ADD CHECK (largest >= paid);
CALL mistake('job', 'DELETE FROM invoices');
SELECT revert('invoices') \gexec
SELECT test.equal(new_data ->> 'paid', '40') FROM public_audit.audit_log
WHERE (table_name, operation, new_data ->> 'id') = ('invoices', 'INSERT', '1') AND new_data ? 'largest';

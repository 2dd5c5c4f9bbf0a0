-- modules: none
-- slow
-- A copy of the audited table stock is taken before many changes, and compared with audit_table_at.
-- An erasure, unaudited writes, missing privileges and TRUNCATE follow.
SET search_path = public, community_core;
CREATE TABLE stock (shop text, item int, amount int, secret text, PRIMARY KEY (shop, item));
INSERT INTO stock SELECT 'é' || n % 3, n, n, 'x' FROM generate_series(1, 500) n;
SELECT clock_timestamp() AS too_early \gset
SELECT audit_changes('stock', exclude => '{secret}', erasable => true);
UPDATE stock SET amount = -amount WHERE item % 7 = 0;
CREATE TABLE copy AS SELECT to_jsonb(s) - 'secret' AS r FROM stock s;
SELECT clock_timestamp() AS moment \gset
UPDATE stock SET amount = amount + 1 WHERE item % 2 = 0;
UPDATE stock SET item = item + 1000 WHERE item % 5 = 0;
DELETE FROM stock WHERE item % 11 = 0;
INSERT INTO stock VALUES ('é2', 5, 0), ('new', 1, 0);
CREATE VIEW wrong AS WITH past AS (SELECT * FROM audit_table_at('stock', :'moment'))
(TABLE past EXCEPT ALL TABLE copy) UNION ALL (TABLE copy EXCEPT ALL TABLE past);
SELECT test.equal(count(*), 0, 'rows that differ from the copy') FROM wrong;
SELECT test.fails(format($$SELECT audit_table_at('stock', %L)$$, :'too_early'), '55000', 'recording started');
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording('stock');

SELECT erase_audit_record('stock', '["é2", 11]');
\set said `psql -XAtqc "SELECT count(*) FROM wrong" 2>&1`
SELECT test.holds(:'said' ~ '1 rows of public.stock are left out.*\n1$', :'said');

SET session_replication_role = replica;
UPDATE stock SET amount = 0, secret = 'y' WHERE item IN (1, 2);
INSERT INTO stock VALUES ('é1', 22, 0);
RESET session_replication_role;
SELECT test.equal(array_agg(key || columns::text), ARRAY['["é1", 22]{amount,item,shop}', '["é2", 2]{amount}']) FROM verify_recording('stock');

GRANT SELECT ON stock TO authenticated;
SET ROLE authenticated;
SELECT test.fails($$SELECT verify_recording('stock')$$, '42501', 'audit_log');
RESET ROLE;
GRANT SELECT ON audit_log TO authenticated;
ALTER TABLE stock ENABLE ROW LEVEL SECURITY;
SET ROLE authenticated;
SELECT test.fails($$SELECT audit_table_at('stock', now())$$, '42501', 'row security');
RESET ROLE;

TRUNCATE stock;
SELECT test.fails('TABLE wrong', '55000', 'truncated');
SELECT clock_timestamp() AS moment \gset
ALTER TABLE stock ADD price int;
SELECT test.equal(count(*), 0, 'an added column does not end the past') FROM audit_table_at('stock', :'moment');
ALTER TABLE stock DISABLE TRIGGER audit_record_insert;
SELECT test.fails($$SELECT audit_table_at('stock', now())$$, '55000', 'disabled');

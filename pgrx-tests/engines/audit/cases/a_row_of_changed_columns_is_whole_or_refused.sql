-- modules: none
-- The rows of parts are older than their log, which stores only changed columns. Past rows are read
-- with and without access to the table, and after an unaudited UPDATE.
SET search_path = public, community_core;
CREATE TABLE parts (id int PRIMARY KEY, name text, price int, stock int);
INSERT INTO parts VALUES (1, 'bolt', 10, 5), (2, 'nut', 20, 5);
SELECT audit_changes('parts');
SELECT set_option('parts', 'record', 'changes');
UPDATE parts SET price = price + 1;
SELECT clock_timestamp() AS moment \gset
UPDATE parts SET stock = 0;
DELETE FROM parts WHERE id = 2;
SELECT test.equal(audit_row_at('parts', '1', :'moment'), '{"id": 1, "name": "bolt", "price": 11, "stock": 5}', 'from the live row');
SELECT test.equal(array_agg(r ->> 'name' ORDER BY r -> 'id'), '{bolt,nut}') FROM audit_table_at('parts', :'moment') r;

GRANT SELECT ON audit_log TO authenticated;
SET ROLE authenticated;
SELECT test.equal(audit_row_at('parts', '2', :'moment'), '{"id": 2, "name": "nut", "price": 21, "stock": 5}', 'from the DELETE');
SELECT test.fails($$SELECT audit_row_at('parts', '1', now())$$, '55000', 'only some columns');
RESET ROLE;

SELECT set_option('parts', 'record', 'rows');
SELECT test.equal(audit_row_at('parts', '1', :'moment') ->> 'name', 'bolt', 'after the switch back');
ALTER TABLE parts DISABLE TRIGGER USER;
UPDATE parts SET name = 'screw', price = 0;
ALTER TABLE parts ENABLE TRIGGER USER;
SELECT test.fails(format($$SELECT audit_row_at('parts', '1', %L)$$, :'moment'), '55000', 'only some columns');
SELECT test.equal(array_agg(columns::text), ARRAY['{price}'], 'only the columns that entries hold') FROM verify_recording('parts');

-- modules: none
-- The log of offers stores only changed columns, and its policy filters on the tenant in new_data.
-- A reader therefore sees the INSERT of a row, but not a later UPDATE or TRUNCATE.
SET search_path = public, community_core;
CREATE TABLE offers (id int PRIMARY KEY, tenant int, price int);
SELECT audit_changes('offers'), set_option('offers', 'record', 'changes');
INSERT INTO offers VALUES (1, 4, 100), (2, 4, 100), (3, 5, 100);
UPDATE offers SET price = 250 WHERE id <> 2;
GRANT SELECT ON audit_log TO authenticated;
ALTER TABLE audit_log ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY, OWNER TO anon;
CREATE POLICY own ON audit_log USING (new_data ->> 'tenant' = '4');
SET ROLE authenticated;
SELECT test.fails($$SELECT audit_row_at('offers', '1', now())$$, '42501', 'hides entries');
SELECT test.equal(audit_row_at('offers', '2', now()) ->> 'price', '100', 'price of the unchanged offer'), test.equal(audit_row_at('offers', '3', now()), NULL);
RESET ROLE;
TRUNCATE offers;
SET ROLE authenticated;
SELECT test.equal(audit_row_at('offers', '2', now()), NULL, 'the hidden TRUNCATE counts');

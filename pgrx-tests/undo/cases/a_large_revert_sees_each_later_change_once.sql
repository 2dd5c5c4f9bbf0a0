-- modules: none
-- slow
-- The later entries of more than 1,000 rows are searched in batches, in the order of their keys as
-- text. Prices were put back and set again in the first batch and in the last.
SET search_path = public, community_core;
CREATE TABLE products (id int PRIMARY KEY, price int);
INSERT INTO products SELECT n, 30 FROM generate_series(1, 1100) n;
SELECT audit_changes('products');
SET community_core.audit_context = 'mistake';
UPDATE products SET price = 3;
RESET community_core.audit_context;
UPDATE products SET price = 30 WHERE id IN (1, 999);
UPDATE products SET price = 3 WHERE id IN (1, 999);

SELECT test.equal(array_agg(key ORDER BY key), '{1, 999}', 'rows that stay')
FROM revert_changes('products', context => 'mistake', confirm => '{partial}') WHERE outcome <> 'reverted';
SELECT test.equal(array_agg(id ORDER BY id), '{1, 999}', 'rows with the later price') FROM products WHERE price = 3;

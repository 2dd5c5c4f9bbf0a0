-- modules: none
-- A default reads a setting that only the application's requests have. The owner archives a row.
CREATE TABLE orders (state text, tenant int DEFAULT current_setting('app.tenant')::int) PARTITION BY LIST (state);
CREATE TABLE orders_open PARTITION OF orders FOR VALUES IN ('open');
CREATE TABLE orders_archived PARTITION OF orders FOR VALUES IN ('archived');
SELECT community_core.protect_columns('orders', initial => '{tenant}');
ALTER TABLE orders OWNER TO anon;
SET ROLE anon;
INSERT INTO orders VALUES ('open', 5);
UPDATE orders SET state = 'archived';
SELECT test.equal(orders::text, '(archived,5)') FROM orders;

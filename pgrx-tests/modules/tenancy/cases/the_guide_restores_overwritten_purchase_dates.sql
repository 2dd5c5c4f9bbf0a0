-- modules: tenancy
-- A recount has overwritten the imported dates of customers 1 to 3. Customer 2 has an older sale, and
-- 3 buys again. The sale of customer 4 is corrected to an earlier date.
SET search_path = tenancy;
INSERT INTO organizations (id, name, slug) VALUES (test.id(1), 'Firm', 'firm');
INSERT INTO customers (id, organization_id, name, status) SELECT test.id(n), test.id(1), 'Bo', 'active' FROM generate_series(1, 4) n;
INSERT INTO revenue (organization_id, customer_id, amount, date) VALUES (test.id(1), test.id(2), 5, '2020-06-01'), (test.id(1), test.id(4), 5, '2025-06-01');
UPDATE customers SET last_purchase_date = '2024-06-01' WHERE id < test.id(4);
SELECT community_core.recount_counters('customers');
INSERT INTO revenue (organization_id, customer_id, amount, date) VALUES (test.id(1), test.id(3), 5, '2026-06-01');
UPDATE revenue SET date = '2021-06-01' WHERE customer_id = test.id(4);

\set recipe `sed -n '/^UPDATE tenancy.customers c SET last_purchase_date/,/;$/p' "$TESTS/../docs/older-releases/upgrading.md"`
:recipe
SELECT test.equal(array_agg(extract(year FROM last_purchase_date) ORDER BY id), '{2024,2024,2026,2021}') FROM customers;

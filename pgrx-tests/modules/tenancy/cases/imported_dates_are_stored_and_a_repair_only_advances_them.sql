-- modules: tenancy
-- slow
-- An admin imports an activity, and the server imports customers with the dates of their last purchases.
SET search_path = tenancy;
SET TimeZone = 'UTC';
INSERT INTO auth.users (id) VALUES (test.id(1));
SELECT test.be(1);
SELECT id AS acme FROM create_organization('Acme', 'acme') \gset
INSERT INTO activities (id, type, created_at) VALUES (test.id(1), 'churn', '2025-03-01 12:00:00.123456');
INSERT INTO activities (id, type) VALUES (test.id(1), 'login') ON CONFLICT (id) DO UPDATE SET created_at = excluded.created_at;
UPDATE activities SET created_at = '2025-03-01 12:00:00.123';
SELECT test.equal(created_at, '2025-03-01 12:00:00.123456') FROM activities;
SELECT test.fails($$INSERT INTO activities (type, created_at) VALUES ('login', 'infinity')$$, '23514');
INSERT INTO customers (id, name, status) VALUES (test.id(1), 'Bo', 'active');
UPDATE customers SET last_purchase_date = '2030-01-01';

SELECT test.be('service_role');
INSERT INTO customers (id, organization_id, name, status, last_purchase_date, total_revenue)
SELECT test.id(n), :'acme', 'Bo', 'active', make_date(2020 + n, 1, 1), 99 FROM generate_series(2, 4) n;
UPDATE customers SET last_purchase_date = '2001-01-01';
SELECT test.be('none');
CREATE VIEW test.years AS SELECT array_agg(extract(year FROM last_purchase_date) ORDER BY id) FROM customers;
SELECT test.equal((TABLE test.years), '{NULL,2022,2023,2024}'), test.equal(sum(total_revenue), 0, 'totals') FROM customers;

-- Customers 1 to 3 get a sale of 2022 and a later refund, which no trigger sees.
SET session_replication_role = replica;
INSERT INTO revenue (organization_id, customer_id, amount, date)
SELECT :'acme', test.id(n), amount, date::date FROM generate_series(1, 3) n, (VALUES (5, '2022-06-01'), (-5, '2026-01-01')) AS sale (amount, date);
RESET session_replication_role;
SELECT community_core.install_module('tenancy');
SELECT test.equal((TABLE test.years), '{NULL,2022,2023,2024}', 'after a repair without work');
ALTER TABLE revenue DISABLE TRIGGER USER;
SELECT community_core.install_module('tenancy');
SELECT test.equal(array_agg(last_purchase_date::date ORDER BY id), '{2022-06-01,2022-06-01,2023-01-01,2024-01-01}') FROM customers;

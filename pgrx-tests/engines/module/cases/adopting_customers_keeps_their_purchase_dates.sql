-- Customer 10 has a date without a sale, and 12 has a later sale. Only the total of 11 is replaced.
-- slow
\ir ../ordinary_owner.sql
SET LOCAL TimeZone = 'UTC';
CREATE TABLE organizations (id uuid PRIMARY KEY, name text NOT NULL, slug text NOT NULL);
CREATE TABLE customers (id uuid PRIMARY KEY, organization_id uuid NOT NULL, name text NOT NULL, status text NOT NULL,
                        last_purchase_date timestamptz, total_revenue numeric(12, 2));
CREATE TABLE revenue (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), organization_id uuid NOT NULL, customer_id uuid,
                      amount numeric(12, 2) NOT NULL, date date NOT NULL);
INSERT INTO organizations VALUES (test.id(1), 'Acme', 'acme');
INSERT INTO customers SELECT test.id(n), test.id(1), 'Bo', 'active', day::timestamptz, total
FROM (VALUES (10, '2024-03-01', 0), (11, NULL, 4), (12, '2024-03-01', 0)) AS given (n, day, total);
INSERT INTO revenue (organization_id, customer_id, amount, date) VALUES (test.id(1), test.id(11), 5, '2023-01-01'), (test.id(1), test.id(12), 5, '2025-01-01');
SELECT test.equal(string_agg(name || ' ' || substring(detail FROM '\d+ rows'), ', '), 'total_revenue 1 rows')
FROM community_core.plan_module('tenancy', 'public') WHERE effect = 'overwrite';

SELECT community_core.install_module('tenancy', 'public');
SELECT test.equal(array_agg(last_purchase_date::date ORDER BY id), '{2024-03-01,2023-01-01,2025-01-01}') FROM customers;
UPDATE revenue SET customer_id = test.id(10) WHERE customer_id = test.id(11);
SELECT test.equal(array_agg(last_purchase_date::date ORDER BY id), '{2024-03-01,NULL,2025-01-01}') FROM customers;
ROLLBACK;

-- Tenancy computes last_purchase_date from the sales, so the installation replaces an imported date.
-- slow
-- A total of 0.00 is no loss, and is not announced.
\ir ../ordinary_owner.sql
CREATE TABLE customers (id uuid PRIMARY KEY, last_purchase_date timestamptz, total_revenue numeric(12, 2));
INSERT INTO customers VALUES (test.id(10), '2024-03-01Z', 0), (test.id(11), NULL, 0);
SELECT test.equal(string_agg(name || ' ' || substring(detail FROM '\d+ rows'), ', '), 'last_purchase_date 1 rows')
FROM community_core.plan_module('tenancy', 'public') WHERE effect = 'overwrite';
ROLLBACK;

-- modules: tenancy
-- Person 1 is an admin. A policy of the application also lets person 2, a member, insert customers.
\ir ../../../support/consequences/table.sql
SET search_path = tenancy;
SET timezone = 'UTC';
INSERT INTO organizations (id, name, slug) VALUES (test.id(10), 'Acme', 'acme');
INSERT INTO profiles (id, organization_id, role) VALUES (test.id(1), test.id(10), 'admin'), (test.id(2), test.id(10), 'member');
CREATE POLICY members_insert ON customers FOR INSERT TO authenticated WITH CHECK (organization_id = current_organization_id());
\set import 'INSERT INTO customers (id, name, status, created_at, last_purchase_date) VALUES (test.id(11), ''Wilma'', ''active'', ''2020-01-01'', ''2021-01-01'')'
\set admin 'SELECT test.be(1); '
\set dates ' SET created_at = ''2022-01-01'', last_purchase_date = ''2023-01-01'''

INSERT INTO test.things VALUES ('created', 'SELECT nullif(created_at, now())::date FROM customers'),
                               ('bought', 'SELECT last_purchase_date::date FROM customers');
INSERT INTO test.causes VALUES
    (:'admin' || :'import', '2020-01-01 | 2021-01-01'),
    ('SELECT test.be(2); ' || :'import', '- | -'),
    (:'admin' || replace(:'import', $$'2020-01-01'$$, 'NULL'), '- | 2021-01-01'),
    (:'admin' || replace(:'import', '2021-01-01', 'infinity'), '23514'),
    (:'admin' || :'import' || '; UPDATE customers' || :'dates', '2020-01-01 | 2021-01-01'),
    (:'admin' || :'import' || '; ' || :'import' || ' ON CONFLICT (id) DO UPDATE' || :'dates', '2020-01-01 | 2021-01-01'),
    (:'admin' || :'import' || $$; SELECT test.be('service_role'); UPDATE customers$$ || :'dates', '2022-01-01 | 2021-01-01'),
    (:'admin' || :'import' || $$; INSERT INTO revenue (customer_id, amount, date) VALUES (test.id(11), 5, '2020-06-01')$$, '2020-01-01 | 2021-01-01'),
    (:'admin' || :'import' || $$; INSERT INTO revenue (customer_id, amount, date) VALUES (test.id(11), 5, '2024-06-01')$$, '2020-01-01 | 2024-06-01');
CALL test.check_causes();

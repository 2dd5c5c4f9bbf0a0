-- Admin 901 records a sale, and then deletes all its rows. Admin 902 of another organization gives
-- their ids to his own.
SET search_path = tenancy;
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(901, 902) n;
SELECT test.be(n), create_organization('Firm', 'firm-' || n) FROM generate_series(901, 902) n;
CREATE TEMP TABLE inserts AS SELECT unnest(ARRAY[
    $$INSERT INTO customers (id, name, status) VALUES (test.id(901), 'Bo', 'active')$$,
    $$INSERT INTO revenue (id, customer_id, amount, date) VALUES (test.id(902), (SELECT id FROM customers), 5, '2026-03-01')$$,
    $$INSERT INTO activities (id, customer_id, type) VALUES (test.id(903), (SELECT id FROM customers), 'login')$$]) AS statement;
SELECT test.be(901);
TABLE inserts \gexec
SELECT test.equal(array_agg(new_data ->> 'total_revenue' || ' ' || ((new_data ->> 'last_purchase_date')::timestamptz AT TIME ZONE 'UTC')),
                  '{5.00 2026-03-01 00:00:00}', 'one sale logs one update of its customer')
FROM audit_logs WHERE record_id = test.id(901) AND action = 'UPDATE';
SELECT test.equal(count(*), 2, 'entries in the feed') FROM community_core.audit_feed('tenancy.customers');
DELETE FROM activities;
DELETE FROM revenue;
DELETE FROM customers;

SELECT test.be(902);
INSERT INTO customers (name, status) VALUES ('Cy', 'active');
SELECT test.fails(statement, '23505', 'belonged to a deleted row') FROM inserts;
SELECT test.be(901);
TABLE inserts \gexec
SELECT test.equal(count(*), 1, 'an organization may use its own ids again') FROM revenue;

-- modules: tenancy
-- The server imports customers 1 to 3 with a date, and 4 without. Sales are then written at random, and each
-- date must be the later of the imported one and the latest sale.
SET search_path = tenancy;
SET TimeZone = 'UTC';
INSERT INTO organizations (id, name, slug) VALUES (test.id(1), 'Firm', 'firm');
CREATE TABLE test.imported AS SELECT test.id(n) AS id, CASE WHEN n < 4 THEN make_date(2020 + 2 * n, 5, 1) END AS day FROM generate_series(1, 4) n;
GRANT SELECT ON test.imported TO service_role;
SELECT test.be('service_role'), setseed(0.25);
INSERT INTO customers (id, organization_id, name, status, last_purchase_date) SELECT id, test.id(1), 'Bo', 'active', day FROM test.imported;
DO $$
DECLARE
    sale     uuid;
    customer uuid;
BEGIN
    FOR step IN 1..80 LOOP
        sale := test.id((random() * 5)::int);
        customer := test.id(1 + (random() * 3)::int);
        IF random() < 0.3 THEN
            DELETE FROM revenue WHERE id = sale;
        ELSE
            INSERT INTO revenue (id, organization_id, customer_id, amount, date)
            VALUES (sale, test.id(1), customer, (random() * 10)::int - 2, make_date(2020 + (random() * 7)::int, 1, 1))
            ON CONFLICT (id) DO UPDATE SET customer_id = excluded.customer_id, amount = excluded.amount, date = excluded.date;
        END IF;
        PERFORM test.equal(c.last_purchase_date::date,
                           greatest(i.day, (SELECT max(r.date) FROM revenue r WHERE r.customer_id = c.id AND r.amount > 0)), 'step ' || step)
        FROM customers c JOIN test.imported i USING (id);
    END LOOP;
END $$;

-- The owner corrects one date, and then recounts all. Neither former date comes back.
SELECT test.be('none');
DELETE FROM revenue;
UPDATE customers SET last_purchase_date = '2021-01-01' WHERE id = test.id(3);
\set sell 'INSERT INTO revenue (organization_id, customer_id, amount, date) SELECT organization_id, id, 5, ''2019-01-01'' FROM customers'
:sell;
SELECT test.equal(array_agg(extract(year FROM last_purchase_date) ORDER BY id), '{2022,2024,2021,2019}') FROM customers;
SELECT community_core.recount_counters('customers');
DELETE FROM revenue;
SELECT test.equal(count(last_purchase_date), 0, 'dates after the recount') FROM customers;

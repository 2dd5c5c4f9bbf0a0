-- modules: linkup
-- slow
-- Three users have an imported subscription each. Three customers change their subscriptions and
-- their users, and gifts begin and end. After each step, the entitled users must be the model's.
\ir ../../../support/consequences/linkup.sql
\ir ../stripe.sql
DELETE FROM entitlements;
CREATE TABLE test.plans (name text PRIMARY KEY, customer text, is_paid boolean);
CREATE TABLE test.owners AS SELECT 'cus_' || n AS customer, test.id(n) AS person FROM generate_series(1, 3) n;
CREATE TABLE test.gifts (person uuid PRIMARY KEY);
CREATE TABLE test.imports AS SELECT 'import_' || n AS name, test.id(n) AS person FROM generate_series(1, 3) n;
CREATE VIEW test.expected AS
SELECT person FROM test.plans JOIN test.owners USING (customer) WHERE is_paid
UNION SELECT person FROM test.imports WHERE name NOT IN (SELECT name FROM test.plans) UNION TABLE test.gifts;
SELECT link_stripe_customer(person, customer) FROM test.owners;
INSERT INTO subscriptions (user_id, stripe_subscription_id, state, current_period_end)
SELECT person, name, 'active', now() + '100 days' FROM test.imports;

CREATE TABLE test.steps (entitled bigint);
SELECT setseed(0.25);
DO $$
DECLARE
    who    uuid;
    number integer;
    plan   text;
    status text;
    draw   float8;
BEGIN
    FOR step IN 1..test.short_or_long(150, 1000) LOOP
        who := test.id(1 + floor(3 * random())::int);
        number := 1 + floor(3 * random());
        draw := random();
        IF draw < 0.65 THEN
            plan := CASE WHEN random() < 0.12 THEN 'import_' ELSE 'plan_' END || number;
            status := ('{active, trialing, unpaid, incomplete, paused}'::text[])[1 + floor(5 * random())];
            CALL test.stripe(plan, status, (10 + 200 * random())::int, 'cus_' || number);
            INSERT INTO test.plans VALUES (plan, 'cus_' || number, status IN ('active', 'trialing'))
            ON CONFLICT (name) DO UPDATE SET is_paid = excluded.is_paid;
        ELSIF draw < 0.8 THEN
            DELETE FROM stripe_customers WHERE stripe_customer_id = 'cus_' || number;
            DELETE FROM additional_stripe_customers WHERE stripe_customer_id = 'cus_' || number;
            PERFORM link_stripe_customer(who, 'cus_' || number);
            UPDATE test.owners SET person = who WHERE customer = 'cus_' || number;
        ELSIF draw < 0.87 THEN
            UPDATE entitlements SET source = 'gift', eligible_to_participate = true, expires_at = now() + '1 day' WHERE user_id = who;
            INSERT INTO test.gifts VALUES (who) ON CONFLICT DO NOTHING;
        ELSE
            UPDATE entitlements SET expires_at = now() WHERE user_id = who AND source = 'gift';
            DELETE FROM test.gifts WHERE person = who;
            PERFORM entitle_subscribers();
        END IF;
        PERFORM test.equal(ARRAY(SELECT user_id FROM test.entitled ORDER BY 1), ARRAY(TABLE test.expected ORDER BY 1), 'step ' || step);
        INSERT INTO test.steps SELECT count(*) FROM test.entitled;
    END LOOP;
END $$;
SELECT test.holds(count(DISTINCT entitled) > 2, 'the number of entitled users varied') FROM test.steps;

-- modules: none
-- The history of payments must stay, although a new policy on orders deletes them by cascade.
SET search_path = public, community_core;
CREATE TABLE orders (id int PRIMARY KEY, body text, made_at timestamptz DEFAULT '2020-01-01');
CREATE TABLE payments (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE, body text, made_at timestamptz DEFAULT now());
SELECT audit_tables();
SELECT create_retention_policy('payments', 'made_at', '10 years', 'delete'), set_option('payments', 'erase_log', 'off');
SELECT create_retention_policy('orders', 'made_at', '7 days', 'delete');
\ir ../../person/removal_functions.sql
INSERT INTO orders VALUES (1, 'order');
INSERT INTO payments VALUES (1, 1, 'payment');

CALL apply_retention();
SELECT test.equal(count(*), 0, 'payments') FROM payments;
SELECT test.equal(test.logged('body'), 'payment');

-- modules: none
-- Rows are named like secrets, but their values are numbers, booleans or part of the key. Other columns
-- are named like a copy of a rollup, or are generated from it.
\ir ../warnings.sql
CREATE DOMAIN amount AS numeric;
CREATE TABLE coupons (id int PRIMARY KEY, code text UNIQUE, discount_value amount, flag_value boolean, text_value text,
                      length int GENERATED ALWAYS AS (length(flag_value::text)) STORED);
CREATE TABLE attributes (name text, value text, PRIMARY KEY (name, value));
CREATE TABLE orders (id int PRIMARY KEY, total int NOT NULL DEFAULT 0, previous_total int,
                     gross int GENERATED ALWAYS AS (total * 2) STORED, pin text, old_pin text);
CREATE TABLE lines (id int PRIMARY KEY, order_id int REFERENCES orders, price int);
CREATE INDEX ON lines (order_id);
SELECT create_rollup('orders', 'total', 'sum(price)', 'lines');
SELECT test.equal(excluded, '{total,pin,old_pin}') FROM audit_tables(exclude => '{orders.pin}') WHERE table_name = 'public.orders';

INSERT INTO coupons VALUES (1, 'SECRET-SALE', 30, true, 'hush');
SELECT test.equal(audit_row_at('coupons', '1', now()), '{"id": 1, "code": "SECRET-SALE", "discount_value": 30, "flag_value": true, "length": 4}');
UPDATE coupons SET discount_value = 0;
SELECT revert_changes('coupons', max(id)::text) FROM public_audit.audit_log;
SELECT test.equal(discount_value::int, 30, 'the discount after the undo') FROM coupons;
INSERT INTO attributes VALUES ('Salt content', 'low');
SELECT test.equal(changes -> 'value', '[null, "low"]') FROM audit_feed('attributes');

ALTER TABLE orders ADD original_total int;
CREATE TABLE archived_orders (LIKE orders INCLUDING INDEXES);
SELECT test.equal(array_agg(excluded::text ORDER BY table_name), ARRAY['{pin,old_pin}', '{total,pin,old_pin}'])
FROM audit_tables() WHERE table_name ~ 'orders';
SELECT test.equal(test.warned(), NULL);

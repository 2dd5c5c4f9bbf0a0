-- modules: none
-- A custom log copies three integer columns of orders, two into bigint columns and one into a text
-- column. Migrations try to change them to string types.
SET search_path = public, community_core;
CREATE TABLE orders (id int PRIMARY KEY, shop_id int, buyer_id int, total int);
CREATE TABLE log (id serial PRIMARY KEY, record_id bigint, shop_id bigint, buyer_id text, new_data jsonb);
SELECT create_audit_log('log'), audit_changes('orders', 'log');
INSERT INTO orders VALUES (1, 1, 1, 1);
SELECT test.fails('ALTER TABLE orders ALTER id TYPE text', '0A000', 'record_id of type bigint');
SELECT test.fails('ALTER TABLE orders ALTER shop_id TYPE varchar(20)', '0A000', 'shop_id of type bigint');
ALTER TABLE orders ALTER id TYPE bigint, ALTER buyer_id TYPE text, ALTER total TYPE text;
INSERT INTO orders VALUES (2, 1, 'ada', 'much');
SELECT test.equal(count(*), 2, 'entries in the log') FROM log;

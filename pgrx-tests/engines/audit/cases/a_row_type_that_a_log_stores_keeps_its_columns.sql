-- modules: none
-- Two columns of a log use the row types of customers and orders. Migrations alter these tables
-- before and after the log has an entry.
SET search_path = public, community_core;
CREATE TABLE customers (id int, name text);
CREATE TABLE orders (id int);
CREATE TABLE log (id int PRIMARY KEY, customer customers, orders orders[]);
SELECT create_audit_log('log');
ALTER TABLE orders ADD total int;
INSERT INTO log VALUES (1, (1, 'Ada'), ARRAY[(1, 5)::orders]);

SELECT test.fails(change, '0A000', 'cannot change audit log')
FROM unnest(ARRAY['ALTER TABLE customers ADD plan text', 'ALTER TABLE customers DROP id', 'ALTER TABLE orders ADD note text',
                  'DROP TABLE orders CASCADE']) AS change;
ALTER TABLE customers RENAME id TO number;
ALTER TABLE customers RENAME TO clients;
ALTER TABLE clients ADD PRIMARY KEY (number);
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;

-- modules: none
-- A counter has a partitioned child table and a citext filter. The citext extension moves to
-- another schema, ALTER INDEX renames the parent, and CREATE SCHEMA adds a partition.
CREATE EXTENSION citext;
CREATE SCHEMA extensions;
CREATE TABLE buyer (id int PRIMARY KEY, orders int NOT NULL DEFAULT 0);
CREATE TABLE purchase (buyer_id int, state citext) PARTITION BY LIST (buyer_id);
CREATE TABLE first PARTITION OF purchase FOR VALUES IN (1);
INSERT INTO buyer VALUES (1), (2);
SELECT community_core.create_counter('purchase', 'buyer_id', 'buyer', 'orders', filter => $$state = 'paid'$$);

ALTER EXTENSION citext SET SCHEMA extensions;
INSERT INTO purchase VALUES (1, 'PAID');

-- PostgreSQL lets ALTER INDEX rename a table.
ALTER INDEX buyer RENAME TO customer;
INSERT INTO purchase VALUES (1, 'Paid');

CREATE SCHEMA archive CREATE TABLE second PARTITION OF public.purchase FOR VALUES IN (2);
INSERT INTO archive.second VALUES (2, 'paid');
SELECT test.equal(array_agg(orders ORDER BY id), '{2, 1}', 'orders of the two customers') FROM customer;

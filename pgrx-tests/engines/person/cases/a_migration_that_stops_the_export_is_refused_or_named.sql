-- modules: forum
-- slow
-- The tables orders and items are in the personal data map. Migrations drop their foreign key,
-- change the owner of orders and the type of its buyer column, and finally drop it.
CREATE TABLE orders (id int PRIMARY KEY, buyer text);
CREATE TABLE items (order_id int REFERENCES orders);
SELECT community_core.declare_personal_data('orders', 'buyer', 'The row stays.');
SELECT community_core.declare_personal_data('items', 'order_id', 'The row stays.', holds => 'parent');
CREATE VIEW named AS SELECT string_agg(detail || '. ' || hint, ' ') AS faults FROM community_core.status() WHERE check_name = 'attachment';
SELECT test.equal(faults, NULL) FROM named;

ALTER TABLE items DROP CONSTRAINT items_order_id_fkey;
SELECT test.holds(faults ~ 'order_id.*no foreign key.*undeclare_personal_data', 'a dropped key') FROM named;
ALTER TABLE items ADD FOREIGN KEY (order_id) REFERENCES orders;
SELECT test.equal(faults, NULL) FROM named;

BEGIN;
CREATE ROLE order_keeper;
ALTER TABLE orders OWNER TO order_keeper;
SELECT test.holds(faults ~ 'different owners', 'another owner') FROM named;
ROLLBACK;

ALTER TABLE orders ALTER buyer TYPE uuid USING buyer::uuid;
\set ON_ERROR_STOP off
ALTER TABLE orders ALTER buyer TYPE bigint USING NULL;
\set ON_ERROR_STOP on
SELECT test.equal(:'LAST_ERROR_SQLSTATE'::text, '2BP01', 'a type that holds no id');

DROP TABLE orders CASCADE;
SELECT test.holds(faults ~ 'no foreign key', 'a dropped parent') FROM named;
SELECT community_core.undeclare_personal_data('items', 'order_id');
SELECT test.equal(faults, NULL) FROM named;
SELECT test.equal(count(*), 0, 'rows exported') FROM community_core.export_person(test.id(1));

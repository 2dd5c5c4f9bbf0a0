-- modules: none
-- Rollups are requested over temporary child tables that have ON COMMIT DELETE ROWS, directly or on
-- a partition, and then over one that keeps its rows.
CREATE TEMPORARY TABLE cart (id int PRIMARY KEY, items int NOT NULL DEFAULT 0);
CREATE TEMPORARY TABLE item (cart_id int) ON COMMIT DELETE ROWS;
CREATE TEMPORARY TABLE copy ON COMMIT DELETE ROWS AS TABLE item;
CREATE TEMPORARY TABLE kept (cart_id int) PARTITION BY LIST (cart_id);
CREATE TEMPORARY TABLE kept_1 PARTITION OF kept FOR VALUES IN (1) ON COMMIT DELETE ROWS;
SELECT test.fails(format($$SELECT community_core.create_rollup('cart', 'items', 'count(*)', %L, '{cart_id}')$$, child), '0A000', 'DELETE ROWS')
FROM unnest('{item, copy, kept}'::text[]) AS child;
SELECT test.fails($$SELECT community_core.create_counter('item', 'cart_id', 'cart', 'items')$$, '0A000', 'DELETE ROWS');

DROP TABLE kept_1;
CREATE TEMPORARY TABLE kept_1 PARTITION OF kept FOR VALUES IN (1);
SELECT community_core.create_rollup('cart', 'items', 'count(*)', 'kept', '{cart_id}');
INSERT INTO cart VALUES (1);
INSERT INTO kept VALUES (1);
SELECT test.equal(items, 1, 'items counted') FROM cart;

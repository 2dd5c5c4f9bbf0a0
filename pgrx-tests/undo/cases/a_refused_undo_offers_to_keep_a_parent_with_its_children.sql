-- modules: none
-- A checkout request inserts an order and its item. The order is shipped before someone tries to
-- undo the request.
\ir ../undoing.sql
CREATE TABLE orders (id int PRIMARY KEY, state text, replaces int REFERENCES orders);
CREATE TABLE items (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE);
CREATE TABLE unaudited (order_id int REFERENCES orders);
SELECT audit_changes('orders'), audit_changes('items');
SET community_core.audit_context = 'checkout';
INSERT INTO orders VALUES (1, 'new');
INSERT INTO items VALUES (1, 1);
RESET community_core.audit_context;
UPDATE orders SET state = 'shipped';

\set call 'SELECT undo_changes(''orders'', context => ''checkout'')'
SELECT test.equal(conflicts(:'call'), 'public.orders, row 1: column "state" has changed since
Arguments for undo_changes: {"keep_later":["orders.*"],"skip":[]}');
SELECT test.fails(:'call', '55000', $$revert_changes.*keep_later => '\{orders\.\*\}', skip => '\{\}'$$);
SELECT undo_changes('orders', context => 'checkout', keep_later => '{orders.*}');
SELECT test.equal(count(*), 1, 'items of the shipped order') FROM items;

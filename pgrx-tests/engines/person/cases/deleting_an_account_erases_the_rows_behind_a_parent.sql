-- modules: forum
-- Audited items belong to accounts in auth.users through their orders. An account is deleted that
-- has a current order, a deleted one and one that is older than the log.
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
CREATE TABLE orders (id int PRIMARY KEY, buyer uuid REFERENCES auth.users ON DELETE CASCADE);
CREATE TABLE items (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE, title text);
-- The log has nothing of this order.
INSERT INTO orders VALUES (3, test.id(1));
SELECT community_core.audit_changes('orders', erasable => true), community_core.audit_changes('items', erasable => true),
       community_core.declare_personal_data('orders', 'buyer'), community_core.declare_personal_data('items', 'order_id', holds => 'parent');
INSERT INTO orders VALUES (1, test.id(1)), (2, test.id(2)), (4, test.id(1));
INSERT INTO items VALUES (2, 1, 'tea'), (1, 2, 'coffee'), (3, 3, 'milk'), (4, 4, 'rum');
DELETE FROM orders WHERE id = 4;
DELETE FROM auth.users WHERE id = test.id(1);
SELECT test.equal(string_agg(coalesce(old_data, new_data) ->> 'title', ' '), 'coffee') FROM audit_log;
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit();

-- modules: none
-- A seller is marked. One of the orders in her shop is deleted, and the other has a live item. All belong to the buyer.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, body text, deleted_at timestamptz);
CREATE TABLE shops (id int PRIMARY KEY, user_id int NOT NULL UNIQUE REFERENCES users);
CREATE TABLE addresses (id int PRIMARY KEY, body text);
CREATE TABLE orders (id int PRIMARY KEY, buyer_id int NOT NULL REFERENCES users, shop_id int NOT NULL REFERENCES shops, address_id int REFERENCES addresses);
CREATE TABLE items (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders ON DELETE CASCADE, body text);
SELECT audit_tables(), declare_people('users'), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
SELECT declare_rows('orders', 'buyer_id', 'own'), declare_rows('items', 'order_id', 'own'), declare_rows('addresses', 'orders.address_id', 'own');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'seller'), (2, 'buyer');
INSERT INTO shops VALUES (1, 1);
INSERT INTO addresses VALUES (1, 'home'), (2, 'office');
INSERT INTO orders VALUES (1, 2, 1, 1), (2, 2, 1, 2);
INSERT INTO items VALUES (1, 1, 'tea');
DELETE FROM orders WHERE id = 2;

UPDATE users SET deleted_at = now() WHERE id = 1;
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('body'), 'buyer, home, office, tea');
SELECT erase_person('users', '2');
SELECT test.equal(test.logged('body'), 'office');

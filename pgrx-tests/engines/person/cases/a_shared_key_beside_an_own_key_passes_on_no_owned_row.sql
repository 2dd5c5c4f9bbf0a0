-- modules: none
-- An order is the buyer's, and shared with its seller. It is deleted with the seller, and the buyer's address stays.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE addresses (id int PRIMARY KEY, body text);
CREATE TABLE orders (id int PRIMARY KEY, buyer_id int NOT NULL REFERENCES users ON DELETE CASCADE,
    seller_id int NOT NULL REFERENCES users ON DELETE CASCADE, address_id int REFERENCES addresses, body text);
SELECT audit_tables(), declare_people('users');
SELECT declare_rows('orders', 'buyer_id', 'own'), declare_rows('orders', 'seller_id', 'shared'), declare_rows('addresses', 'orders.address_id', 'own');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'seller'), (2, 'buyer'), (3, 'second seller'), (4, 'second buyer');
INSERT INTO addresses VALUES (1, 'home'), (2, 'office');
INSERT INTO orders VALUES (1, 2, 1, 1, 'tea'), (2, 4, 3, 2, 'rice');

DELETE FROM users WHERE id IN (1, 4);
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('body'), 'buyer, home, second seller');

-- modules: none
-- slow
-- An order is deleted with its seller. One of its items goes with it, and a gift and the buyer's address stay.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE addresses (id int PRIMARY KEY, body text);
CREATE TABLE wrappings (id int PRIMARY KEY, body text);
CREATE TABLE orders (id int PRIMARY KEY, buyer_id int NOT NULL REFERENCES users ON DELETE CASCADE,
    seller_id int NOT NULL REFERENCES users ON DELETE CASCADE, address_id int REFERENCES addresses);
CREATE TABLE items (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders ON DELETE CASCADE, wrapping_id int REFERENCES wrappings, body text);
CREATE TABLE gifts (id int PRIMARY KEY, item_id int REFERENCES items ON DELETE SET NULL, email text, body text);
SELECT audit_tables(), declare_people('users');
SELECT declare_rows('orders', 'buyer_id', 'own'), declare_rows('items', 'order_id', 'own'), declare_rows('gifts', 'item_id', 'own');
SELECT declare_rows('addresses', 'orders.address_id', 'own'), declare_rows('wrappings', 'items.wrapping_id', 'own');
\ir ../removal_functions.sql
INSERT INTO users VALUES (0);
CREATE PROCEDURE test.sell(seller int) LANGUAGE sql AS $$
    INSERT INTO users VALUES (seller, 'seller');
    INSERT INTO addresses VALUES (seller, 'address');
    INSERT INTO wrappings VALUES (seller, 'wrapping');
    INSERT INTO orders VALUES (seller, 0, seller, seller);
    INSERT INTO items VALUES (seller, seller, seller, 'item');
    INSERT INTO gifts VALUES (seller, seller, 'former', 'gift');
    UPDATE gifts SET email = NULL
$$;
CREATE FUNCTION test.exported(id text) RETURNS text
RETURN (SELECT string_agg(DISTINCT data ->> 'body', ', ') FROM export_person_of('users', id));
CREATE VIEW test.kept AS SELECT count(*) FILTER (WHERE new_data ->> 'body' IN ('address', 'wrapping') OR new_data ->> 'email' = 'former') AS inserts,
    count(*) FILTER (WHERE new_data ->> 'body' IN ('seller', 'item')) AS missed FROM public_audit.audit_log;

-- The seller's key has the answer no. erase_person then searches again, with the stored keys.
CALL test.sell(1);
DELETE FROM users WHERE id = 1;
SELECT test.let_days_pass(7);
SELECT erase_person('users', '1');
SELECT test.equal(ARRAY[inserts, missed], '{3,0}', 'with the answer no') FROM test.kept;

SELECT declare_rows('orders', 'seller_id', 'shared');
CALL test.sell(2);
SELECT test.equal(test.exported('2'), 'gift, item, seller'), test.equal(test.exported('0'), 'address, gift, item, wrapping');
DELETE FROM users WHERE id = 2;
SELECT test.let_days_pass(7);
SELECT test.equal(ARRAY[inserts, missed], '{6,0}', 'with the answer shared') FROM test.kept;

SELECT declare_rows('orders', 'buyer_id', 'shared');
CALL test.sell(3);
DELETE FROM users WHERE id = 3;
SELECT test.let_days_pass(7);
SELECT test.equal(ARRAY[inserts, missed], '{9,0}', 'with two shared keys') FROM test.kept;

SELECT declare_rows('orders', 'buyer_id', 'own');
CALL test.sell(4);
DELETE FROM orders;
DROP TABLE orders CASCADE;
DELETE FROM users WHERE id = 4;
SELECT test.let_days_pass(7);
SELECT test.equal(ARRAY[inserts, missed], '{12,0}', 'after the orders were dropped') FROM test.kept;

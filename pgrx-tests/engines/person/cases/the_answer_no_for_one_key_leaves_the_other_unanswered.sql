-- modules: none
-- Ada sells to Bob, and buys from him. Her removal cancels all their rows, in which no key is exported.
\ir ../../audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE orders (id int PRIMARY KEY, buyer_id int NOT NULL REFERENCES users, seller_id int NOT NULL REFERENCES users, status text, note text);
CREATE TABLE offers (LIKE orders INCLUDING ALL, FOREIGN KEY (buyer_id) REFERENCES users, FOREIGN KEY (seller_id) REFERENCES users);
CREATE TABLE flags (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, updated_by int REFERENCES users, status text);
SELECT audit_tables(), declare_people('users');
SELECT declare_rows('orders', 'seller_id', 'no'), declare_rows('flags', 'user_id', 'no');
SELECT declare_rows('orders', 'note', 'personal'), declare_rows('offers', 'note', 'personal');
CREATE FUNCTION logged(name text) RETURNS text
RETURN (SELECT string_agg(new_data ->> 'status', ', ' ORDER BY id) FROM public_audit.audit_log WHERE table_name = name AND operation = 'INSERT');

INSERT INTO users VALUES (1), (2);
INSERT INTO orders VALUES (1, 2, 1, 'sold', NULL), (2, 1, 2, 'bought', NULL), (3, 1, 2, 'with a note', 'first');
INSERT INTO offers SELECT * FROM orders;
INSERT INTO flags VALUES (1, 1, NULL, 'open');
UPDATE orders SET note = 'second' WHERE id = 3;
UPDATE offers SET note = 'second' WHERE id = 3;
BEGIN;
UPDATE orders SET status = 'cancelled';
UPDATE offers SET status = 'cancelled';
UPDATE flags SET status = 'cancelled';
SELECT erase_person('users', '1');
COMMIT;

-- The status counts only through the answered seller_id. The removal has not overwritten the personal note.
SELECT test.equal(logged('orders'), 'bought, with a note'), test.equal(logged('offers'), 'sold, bought, with a note');
SELECT test.equal(logged('flags'), NULL, 'entries through the only owning key');

-- An answer replaces the stored default.
SELECT declare_rows('orders', 'buyer_id', 'no');
INSERT INTO users VALUES (3);
INSERT INTO orders VALUES (4, 3, 2, 'answered', NULL);
BEGIN;
UPDATE orders SET status = 'cancelled' WHERE buyer_id = 3;
SELECT erase_person('users', '3');
COMMIT;
SELECT test.equal(logged('orders'), 'bought, with a note');

-- modules: none
-- Orders reference addresses, which are declared as owned by the buyer. A user with a former, a
-- current and a shared address is exported and erased.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE addresses (id int PRIMARY KEY, body text);
CREATE TABLE orders (id int PRIMARY KEY, user_id int REFERENCES users, address_id int REFERENCES addresses);
CREATE TABLE deliveries (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders, body text);
\ir ../logged.sql
SELECT test.holds(hint ~ $$'public.addresses', 'public.orders.address_id', NULL$$, hint) FROM test.questions;
SELECT test.fails($$SELECT declare_personal_data('orders', 'user_id', holds => 'owned')$$, '22023'),
       test.fails($$SELECT declare_personal_data('orders', 'id', holds => 'owned')$$, '22023'),
       test.fails($$SELECT declare_personal_data('orders', 'address_id', holds => 'owned', exclude => '{id}')$$, '22023');
SELECT declare_personal_data('orders', 'address_id', holds => 'owned'), declare_personal_data('orders', 'user_id');
SELECT test.equal(string_agg(concat_ws(' ', level, detail), '; '), 'ok public.deliveries.order_id is not exported, and only its deleted rows are erased')
FROM status() WHERE check_name ~ 'personal_data_|attachment';
SELECT test.equal(detail, 'public.deliveries.order_id refers to a row of public.orders, but is not exported') FROM test.questions;
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO addresses VALUES (1, 'former'), (2, 'home'), (3, 'shared'), (4, 'bob'), (5, 'cy');
INSERT INTO orders VALUES (1, 1, 1), (2, 1, 3), (3, 2, 3), (4, 2, 4), (5, 3, 5);
INSERT INTO deliveries VALUES (1, 1, 'door');
UPDATE orders SET address_id = 2 WHERE id = 1;
SELECT declare_rows('deliveries', 'order_id', 'no');
SELECT test.equal(test.exported('1'), 'home shared');

UPDATE deliveries SET body = '';
SELECT test.equal(string_agg(e::text, ' '), '(public.addresses,2,0) (public.deliveries,0,2) (public.orders,3,0) (public.users,1,0)')
FROM erase_person('users', '1') e;
SELECT test.equal(texts, 'bob cy door shared') FROM test.logged;

-- An ORM empties the key before it deletes the person.
UPDATE orders SET user_id = NULL WHERE user_id = 3;
DELETE FROM users WHERE id = 3;
SELECT test.equal(texts, 'bob door shared') FROM test.logged;

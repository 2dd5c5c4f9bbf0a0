-- modules: none
-- slow
-- A shop has subtypes of its orders, and addresses and countries that orders share with other tables.
\ir ../lines.sql
SET search_path = public, community_core;
\ir ../../audit/logged_words.sql
\ir ../../../support/hints.sql
CREATE VIEW test.problems AS SELECT * FROM status() WHERE level <> 'ok' AND check_name NOT IN ('maintenance', 'backup_role');
CREATE TABLE users (id int PRIMARY KEY, name varchar(20), settings jsonb, seen date);
CREATE TABLE countries (id int PRIMARY KEY);
CREATE TABLE addresses (id int PRIMARY KEY, street text);
CREATE TABLE depots (id int PRIMARY KEY, address_id int REFERENCES addresses);
CREATE TABLE taxes (id int PRIMARY KEY, country_id int REFERENCES countries);
CREATE TABLE orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE,
                     address_id int REFERENCES addresses, country_id int REFERENCES countries, remark text);
CREATE TABLE items (order_id int REFERENCES orders, place int, PRIMARY KEY (order_id, place));
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.reply('items', 'no');
INSERT INTO users VALUES (1, 'Ann', NULL), (2, '', '{"town": "Porto"}'), (3, '', '{}'), (4, 'Dora', NULL);
INSERT INTO addresses VALUES (1, 'Quay'), (2, 'Lane');
INSERT INTO orders VALUES (1, 4, 1);
SELECT erase_person('users', id::text) FROM users WHERE id < 4;
UPDATE users SET seen = current_date;
UPDATE users SET name = 'Reactivated', settings = '[1]' WHERE id = 3;
DELETE FROM addresses WHERE id = 2;
SELECT test.equal(min(detail), NULL) FROM test.problems;

UPDATE users SET name = '', settings = NULL WHERE id < 3;
SELECT check_name, value, hint FROM test.problems \gset
SELECT test.equal(:'check_name', 'erasure_overwritten'), test.equal(:value, 2, 'people');
SELECT repeat_erasures();
:hint;
SELECT test.equal(test.logged('Ann Porto'), 'Ann Porto', 'a later transaction is not erased unasked');
SELECT test.offered(:'hint', 1) \gexec
SELECT test.equal(test.logged('Ann Porto Reactivated'), 'Reactivated');

CREATE TABLE gifts (order_ptr_id int PRIMARY KEY REFERENCES orders ON DELETE CASCADE, greeting text);
SELECT audit_tables();
SELECT test.erase_at_commit();
INSERT INTO gifts VALUES (1, 'Cheers');
SELECT test.equal(detail, 'public.gifts.order_ptr_id refers to a row of public.orders, but is not exported') FROM test.problems;
SELECT test.reply('gifts', 'own');
SELECT test.equal(count(*), 1, 'exported gifts') FROM export_person_of('users', '4') WHERE data ? 'greeting';

DELETE FROM users WHERE id = 4 \; DELETE FROM addresses WHERE id = 1;
SELECT test.holds(detail ~ 'no erasure reaches the recording of public.addresses', detail) FROM status() WHERE check_name = 'personal_data_left_out';
SELECT declare_rows('addresses', 'orders.address_id', 'own');
SELECT test.reply('depots', 'no');
SELECT settle_leftovers('addresses', 'erase_unknown');
SELECT test.equal(test.logged('Quay'), '');

-- A reversed migration drops a declared column and then its table, and is applied again.
ALTER TABLE gifts DROP greeting, ADD giver_id int REFERENCES users;
SELECT stop_audit_changes('gifts'), undeclare_personal_data('gifts', 'order_ptr_id'), declare_personal_data('gifts', 'giver_id');
ALTER TABLE gifts DROP giver_id CASCADE \; DROP TABLE gifts;
CREATE TABLE gifts (id int PRIMARY KEY, giver_id int REFERENCES users);
SELECT declare_personal_data('gifts', 'giver_id');
SELECT test.equal(min(detail), NULL) FROM test.problems;

-- modules: none
-- slow
-- The transaction that marks Ada deletes her address, which no key leads to. Its entries stay, so status() must go on listing the table.
\ir ../removal.sql
CREATE TABLE addresses (id int PRIMARY KEY, street text);
CREATE TABLE stores (id int PRIMARY KEY, address_id int REFERENCES addresses);
CREATE TABLE orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, address_id int REFERENCES addresses);
SELECT audit_tables();
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
INSERT INTO addresses VALUES (1, 'Quince Lane');
INSERT INTO orders VALUES (1, 1, 1);
DELETE FROM orders \; DELETE FROM addresses \; UPDATE users SET name = NULL, deleted_at = now() WHERE id = 1;

SELECT test.let_days_pass(7);
SELECT test.holds(detail ~ 'addresses', detail) FROM status() WHERE check_name = 'personal_data_left_out';
\set said `psql -qXAt -c "SELECT community_core.verify_erasure('users', '1')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*addresses', :'said');

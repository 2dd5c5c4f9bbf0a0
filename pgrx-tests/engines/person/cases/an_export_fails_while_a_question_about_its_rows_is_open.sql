-- modules: none
-- The owner is no superuser, and another role exports. Nothing is audited. Migrations open questions and drop foreign keys.
SET search_path = public, community_core;
GRANT CREATE ON SCHEMA public TO pg_database_owner;
GRANT EXECUTE ON FUNCTION export_person_of TO service_role;
SET ROLE pg_database_owner;
CREATE TABLE users (id int PRIMARY KEY, inviter_id int REFERENCES users);
CREATE TABLE admins (id int PRIMARY KEY);
CREATE TABLE orders (id int PRIMARY KEY, buyer int NOT NULL REFERENCES users, api_token text);
CREATE TABLE items (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders);
CREATE TABLE pages (id int PRIMARY KEY, updated_by int REFERENCES users);
SELECT declare_people('users'), declare_people('admins');
INSERT INTO users VALUES (1);
INSERT INTO orders VALUES (1, 1, 'secret');
INSERT INTO items VALUES (1, 1);

SET ROLE service_role;
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', $$'public.items', 'order_id', NULL$$);
SELECT test.equal(count(*), 0, 'rows of an admin') FROM export_person_of('admins', '1');
SET ROLE pg_database_owner;
SELECT declare_rows('items', 'order_id', 'own');
SELECT test.equal(count(*), 3, 'exported rows') FROM export_person_of('users', '1');

BEGIN;
ALTER TABLE items DROP CONSTRAINT items_order_id_fkey;
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', 'items.order_id has lost its foreign key');
ROLLBACK;
ALTER TABLE orders DROP CONSTRAINT orders_buyer_fkey;
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', 'orders.buyer has lost its foreign key.*declare_parent');
SELECT declare_parent('orders', 'buyer', 'users');
SELECT test.equal(count(*), 3, 'exported rows'), test.holds(string_agg(data::text, '') !~ 'secret') FROM export_person_of('users', '1');

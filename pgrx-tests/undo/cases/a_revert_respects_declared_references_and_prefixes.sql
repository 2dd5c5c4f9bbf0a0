-- modules: none
-- Rows are imported by mistake, and others then reference them without a foreign key. The owner is no superuser.
\ir ../reverting.sql
SELECT format('GRANT CREATE ON DATABASE %I TO authenticated', current_database()) \gexec
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE shop_orders (id int PRIMARY KEY, user_id int REFERENCES users);
CREATE TABLE purchases (id int PRIMARY KEY);
CREATE TABLE lines (id int PRIMARY KEY, purchase_id int, basket int);
CREATE TABLE shop_payments (id int PRIMARY KEY, order_id int, first_order_id int);
CREATE TABLE events (id int PRIMARY KEY, host int, guest int, kind text);
SELECT audit_tables(), declare_people('users');
SELECT test.erase_at_commit();
SELECT declare_parent('lines', 'purchase_id', 'shop_orders'), declare_parent('lines', 'basket', 'shop_orders');
SET client_min_messages = error;
SELECT declare_personal_data('events', 'host', holds => 'person'), declare_personal_data('events', 'guest', holds => 'person', condition => $$kind = 'member'$$);

-- The declaration overrules the name purchase_id, and needs no warning.
CALL mistake('0', 'INSERT INTO shop_orders SELECT generate_series(1, 5); INSERT INTO purchases VALUES (1)');
INSERT INTO lines VALUES (1, 1, 2);
SELECT 'SET ROLE authenticated; ' || revert('shop_orders', dry_run => true) AS preview \gset
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' ~ 'still referenced' AND :'said' !~ 'WARNING', :'said');

INSERT INTO shop_payments VALUES (1, 3, 4);
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' ~ '^WARNING: [^\n]*key: public.shop_payments.first_order_id, public.shop_payments.order_id\n', :'said');
SELECT test.equal(lines(revert('shop_orders', '{partial}') || $$ WHERE outcome = 'reverted'$$), 'purchases 1 reverted; shop_orders 5 reverted');

-- A declared person is missing, unless the declaration has a condition.
INSERT INTO users VALUES (1), (2);
INSERT INTO events VALUES (1, 1, 1, 'other');
CALL mistake('0', 'UPDATE events SET host = 2, guest = 2');
DELETE FROM users WHERE id = 1;
SELECT test.equal(preview('events'), 'events 1 {guest} partly reverted; events 1 {host} parent missing');

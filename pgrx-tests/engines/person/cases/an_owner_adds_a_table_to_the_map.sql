-- modules: forum
-- slow
-- An application has its own tables orders and items beside the forum. An account is exported as
-- their columns are declared, renamed and undeclared.
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
CREATE TABLE orders (id int PRIMARY KEY, buyer uuid REFERENCES auth.users ON DELETE CASCADE, token text);
CREATE TABLE items (order_id int REFERENCES orders, t text);
CREATE INDEX ON orders (buyer);
INSERT INTO orders SELECT n, test.id(least(n, 2)), 'secret' FROM generate_series(1, 2000) n;
INSERT INTO items VALUES (1, 'tea'), (2, 'coffee');
ANALYZE orders;
CREATE VIEW exported AS
SELECT string_agg((data - 'buyer' - 'customer')::text, ' ') AS rows FROM community_core.export_person(test.id(1)) WHERE table_name LIKE 'public.%';
SELECT test.equal(rows, NULL) FROM exported;

SELECT community_core.declare_personal_data('orders', 'buyer', exclude => '{token}');
SELECT community_core.declare_personal_data('items', 'order_id', 'The row stays.', holds => 'parent');
SELECT test.equal(min(erasure), 'The row is deleted.') FROM community_core.personal_data() WHERE table_name = 'public.orders';
BEGIN;
SELECT seq_tup_read + idx_tup_fetch AS before FROM pg_stat_xact_user_tables WHERE relname = 'orders' \gset
SELECT test.equal(rows, '{"t": "tea", "order_id": 1} {"id": 1}') FROM exported;
SELECT test.holds(seq_tup_read + idx_tup_fetch - :before BETWEEN 1 AND 5, 'rows read') FROM pg_stat_xact_user_tables WHERE relname = 'orders';
COMMIT;
SELECT test.holds(community_core.undeclare_personal_data('items', 'order_id'));
SELECT test.holds(NOT community_core.undeclare_personal_data('items', 'order_id'));

SELECT test.fails($$SELECT community_core.declare_personal_data('orders', 'id')$$, '22023', 'uuid'),
       test.fails($$SELECT community_core.declare_personal_data('orders', 'token', holds => 'parent')$$, '22023', 'foreign key'),
       test.fails($$SELECT community_core.declare_personal_data('orders', 'buyer', holds => 'name')$$, '22023', 'address'),
       test.fails($$SELECT community_core.declare_personal_data('orders', 'buyer', stays => true)$$, '22023', 'reason'),
       test.fails($$SELECT community_core.declare_personal_data('orders', 'buyer', condition => 'id')$$, '42804'),
       test.fails($$SELECT community_core.declare_personal_data('orders', 'buyer', exclude => '{tokn}')$$, '42703');

-- The application's columns in a module's table find no rows, and a hidden one stays hidden.
ALTER TABLE forum.profiles ADD mentor uuid REFERENCES auth.users, ADD api_key text DEFAULT 'secret';
INSERT INTO forum.profiles (id, mentor) VALUES (test.id(1), NULL), (test.id(2), test.id(1));
SELECT test.equal(count(*), 1, 'profiles exported'), test.holds(NOT bool_or(data ? 'api_key'))
FROM community_core.export_person(test.id(1)) WHERE table_name = 'forum.profiles';

ALTER TABLE orders RENAME token TO password;
ALTER TABLE orders RENAME buyer TO customer;
SELECT test.equal(rows, '{"id": 1}', 'after renames') FROM exported;

-- Without this entry, the foreign key would export the reports about a person.
SELECT community_core.undeclare_personal_data('forum.reports', 'reported_id');
SELECT test.fails('TABLE exported', '55000', 'forum');
SELECT community_core.remove_module('forum');
SELECT test.equal(count(*), 0, 'rows exported from the removed forum') FROM community_core.export_person(test.id(1)) WHERE table_name LIKE 'forum%';

-- Another owner than the database's needs the grants that the manual shows.
BEGIN;
CREATE ROLE shop_owner;
ALTER TABLE orders OWNER TO shop_owner;
GRANT USAGE ON SCHEMA community_core TO shop_owner;
GRANT EXECUTE ON FUNCTION community_core.declare_personal_data, community_core.undeclare_personal_data, community_core.personal_data_entry TO shop_owner;
SET ROLE shop_owner;
SELECT community_core.undeclare_personal_data('orders', 'customer');
SELECT community_core.declare_personal_data('orders', 'customer', exclude => '{id}', covers => '{password}');
RESET ROLE;
SELECT test.equal(rows, '{"password": "secret"}') FROM exported;
ROLLBACK;

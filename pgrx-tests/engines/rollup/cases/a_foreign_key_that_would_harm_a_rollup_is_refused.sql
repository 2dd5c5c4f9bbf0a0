-- modules: none
-- Migrations point sales.shop_id at another key of shops, and give shops.last_sale_id ON DELETE CASCADE.
\ir ../../ddl/session.sql
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE shops (id int PRIMARY KEY, public_id int UNIQUE, sale_count int NOT NULL DEFAULT 0, last_sale_id int, other int DEFAULT 0);
CREATE TABLE sales (id int PRIMARY KEY, shop_id int REFERENCES shops);
INSERT INTO shops VALUES (1, 2), (2, 1);
INSERT INTO sales VALUES (1, 1);
SELECT create_rollup('shops', 'sale_count', 'count(*)', 'sales');

\set migration 'ALTER TABLE sales DROP CONSTRAINT sales_shop_id_fkey; UPDATE sales SET shop_id = 3 - shop_id; ALTER TABLE sales ADD FOREIGN KEY (shop_id) REFERENCES shops (public_id) NOT VALID;'
SELECT test.is_refused(:'migration', 'links other columns.*drop_rollup');
SELECT test.commits($$DO 'BEGIN PERFORM community_core.drop_rollup(''shops'', ''sale_count''); END';$$ || :'migration');
SELECT create_rollup('shops', 'sale_count', 'count(*)', 'sales');
SELECT test.equal(array_agg(sale_count ORDER BY id), '{1, 0}') FROM shops;

-- A call may choose another key than the foreign key's.
SELECT create_rollup('shops', 'other', 'count(*)', 'sales', '{shop_id}', '{id}');
SELECT test.equal(count(problem), 0, 'problems') FROM attachments();

\set cascade 'ALTER TABLE shops ADD CONSTRAINT last_sale FOREIGN KEY (last_sale_id) REFERENCES sales ON DELETE CASCADE'
\set call 'SELECT create_rollup(''shops'', ''last_sale_id'', ''max(id)'', ''sales'')'
:cascade;
SELECT test.fails(:'call', '42830', 'would delete the parent.*SET NULL');
ALTER TABLE shops DROP CONSTRAINT last_sale, ADD FOREIGN KEY (last_sale_id) REFERENCES sales ON DELETE SET NULL;
:call;
SELECT test.is_refused(:'cascade', 'would delete the parent');

-- A restore and a repair succeed, and status() reports the key.
SELECT test.commits('SET LOCAL check_function_bodies = off; SET LOCAL row_security = off;' || :'cascade');
:call;
SELECT test.holds(EXISTS (SELECT FROM status() WHERE detail ~ 'CASCADE' AND hint ~ 'SET NULL'), 'the key is reported');

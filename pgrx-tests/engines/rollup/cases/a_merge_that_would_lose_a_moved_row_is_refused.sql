-- modules: none
-- slow
-- The table orders is partitioned by state, audited and counted by two rollups. UPDATE statements,
-- and MERGE statements with various actions, try to move rows between partitions.
CREATE TABLE shops (id int PRIMARY KEY, orders int NOT NULL DEFAULT 0, unpaid int NOT NULL DEFAULT 0);
CREATE TABLE orders (id int, shop_id int REFERENCES shops ON UPDATE CASCADE, state text, note text, PRIMARY KEY (id, state))
    PARTITION BY LIST (state);
CREATE TABLE unpaid (note text, gone int, state text NOT NULL, shop_id int, id int NOT NULL);
ALTER TABLE unpaid DROP gone;
ALTER TABLE orders ATTACH PARTITION unpaid FOR VALUES IN ('unpaid');
CREATE INDEX ON orders (shop_id);
SELECT community_core.create_rollup('shops', 'orders', 'count(*)', 'orders');
SELECT community_core.create_rollup('shops', 'unpaid', 'count(*)', 'orders', filter => $$state = 'unpaid'$$);
SELECT community_core.audit_changes('orders'), community_core.audit_changes('shops');
CREATE TABLE closed PARTITION OF orders FOR VALUES IN ('paid', 'lost') PARTITION BY LIST (state);
CREATE TABLE paid PARTITION OF closed FOR VALUES IN ('paid');
CREATE TABLE lost PARTITION OF closed FOR VALUES IN ('lost');
INSERT INTO shops VALUES (1);
INSERT INTO orders SELECT n, 1, 'unpaid', (SELECT string_agg(md5(i::text), '') FROM generate_series(2, n * n * 10) AS i)
FROM generate_series(1, 6) AS n;

CREATE FUNCTION merging(target text, id int, state text, actions text) RETURNS text LANGUAGE sql RETURN format(
    'MERGE INTO %s o USING (VALUES (%s)) AS s (id) ON o.id = s.id %s WHEN MATCHED THEN UPDATE SET state = %L', target, id, actions, state);
\set inserts 'WHEN NOT MATCHED THEN INSERT (id, shop_id, state) VALUES (s.id, 1, ''paid'') '
\set deletes 'WHEN MATCHED AND o.id < 0 THEN DELETE '
CREATE FUNCTION refuses_lost_moves(inserts text, deletes text) RETURNS bigint LANGUAGE sql AS $$
    SELECT count(test.fails(merging('orders', 1, 'paid', actions), '0A000', 'public.orders.*Move the row with UPDATE'))
    FROM unnest(ARRAY['', inserts, deletes]) AS actions $$;
SELECT refuses_lost_moves(:'inserts', :'deletes');

-- These pass: an UPDATE that moves rows, a MERGE that moves none, one with all three actions, and a DELETE.
UPDATE orders SET state = CASE WHEN id IN (2, 6) THEN 'paid' ELSE state END, shop_id = 1;
SELECT merging('orders', 1, 'unpaid', :'inserts'), merging('orders', 3, 'paid', :'inserts' || :'deletes') \gexec
DELETE FROM orders WHERE id = 4;
SELECT test.fails(merging('closed', 2, 'lost', :'inserts'), '0A000', 'public.closed');
UPDATE closed SET state = 'lost' WHERE id = 2;
-- An earlier statement of the transaction neither excuses a MERGE nor fails an UPDATE.
BEGIN;
SELECT merging('orders', 9, 'paid', :'inserts' || :'deletes') \gexec
SELECT refuses_lost_moves(:'inserts', :'deletes');
UPDATE orders SET state = 'lost' WHERE id = 5;
COMMIT;
SELECT test.equal(ARRAY[orders, unpaid], '{6,1}', 'all orders and unpaid orders') FROM shops;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();
SELECT test.equal(count(*), 0, 'attachments with a problem') FROM community_core.attachments() WHERE problem IS NOT NULL;

-- An old dump lacks the triggers. That is no problem, and migrate_modules() adds them.
SELECT format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass) FROM pg_trigger WHERE tgname ~ '_move$' \gexec
SELECT test.equal(count(*), 0, 'problems without the move triggers') FROM community_core.attachments() WHERE problem IS NOT NULL;
SELECT count(*) FROM community_core.migrate_modules();
SELECT test.equal(count(*), 2 * 5, 'move triggers after the upgrade') FROM pg_trigger WHERE tgname ~ '_move$';
SELECT refuses_lost_moves(:'inserts', :'deletes');

-- Each engine refuses by itself, and takes its triggers with it.
BEGIN;
SELECT community_core.drop_rollup('shops', 'orders'), community_core.drop_rollup('shops', 'unpaid');
SELECT refuses_lost_moves(:'inserts', :'deletes');
ROLLBACK;
SELECT community_core.stop_audit_changes('orders');
SELECT refuses_lost_moves(:'inserts', :'deletes');
SELECT community_core.drop_rollup('shops', 'orders'), community_core.drop_rollup('shops', 'unpaid');
SELECT test.equal(count(*), 0, 'move triggers after both features are removed') FROM pg_trigger WHERE tgname ~ '_move$';

-- modules: none
-- Bulk changes are undone after single rows have got each kind of conflict.
\ir ../offers.sql
CREATE TABLE "Orders" (id int PRIMARY KEY, code text, state text);
CREATE UNIQUE INDEX orders_code ON "Orders" (lower(code)) WHERE state <> 'void';
CREATE TABLE items (id int PRIMARY KEY, order_id int NOT NULL REFERENCES "Orders" ON DELETE CASCADE DEFERRABLE, extra json);
CREATE TABLE tags (order_id int NOT NULL REFERENCES "Orders" ON DELETE CASCADE);
CREATE TABLE seats (id int PRIMARY KEY, number int, "*" int) PARTITION BY RANGE (id);
CREATE TABLE front PARTITION OF seats (UNIQUE (number)) FOR VALUES FROM (0) TO (10);
CREATE TABLE back PARTITION OF seats DEFAULT;
SELECT audit_tables(tables => '{Orders, items, tags, seats}');

-- Of an import, one order is edited, two gain children, one is erased from the log, and one is deleted.
CALL mistake('job', $$INSERT INTO "Orders" SELECT n, 'c' || n, 'new' FROM generate_series(1, 6) n$$,
             $$INSERT INTO items SELECT id, id, '1' FROM "Orders" WHERE id <> 5$$);
UPDATE "Orders" SET state = 'shipped' WHERE id = 1;
INSERT INTO tags VALUES (2), (3);
SELECT erase_audit_record('"Orders"', '4');
DELETE FROM "Orders" WHERE id = 5;
SELECT test.fails(undo('{unknown.*}'), '42703'), test.fails(undo('{Orders}'), '55000', 'erased from the log, and it still exists');
SELECT test.equal(offer, 'Arguments {"keep_later":["Orders.*"],"skip":[]}') FROM refusal(undo());
SELECT test.equal(staying(undo('{Orders.*}')),
    '{\"Orders\" 1, \"Orders\" 2, \"Orders\" 3, \"Orders\" 4, \"Orders\" 5, items 1, items 2, items 3, items 4}');
SELECT test.equal(array_agg(id ORDER BY id), '{1, 2, 3, 4}') FROM items;

CALL mistake('job', $$UPDATE "Orders" SET state = 'wrong'$$);
UPDATE "Orders" SET state = 'later' WHERE id = 1;
SELECT test.equal(offer, 'Arguments {"keep_later":["Orders.*","Orders.state"],"skip":[]}', 'a column needs its own item')
FROM refusal(undo('{Orders.*}'));

-- New orders take a code, and then a key. A void order does not count for the partial index.
CALL mistake('job', 'DELETE FROM items', 'DELETE FROM "Orders"');
INSERT INTO "Orders" VALUES (7, 'C1', 'new'), (8, 'c3', 'void');
SELECT test.equal(ARRAY[state, violated], '{23505, orders_code}'), test.holds(hint ~ 'Orders\.\*', hint), test.equal(detail,
'Key (lower(code))=(c1) already exists.
public."Orders", row 1: another row has its value of (code, state)
Arguments for undo_changes: {"keep_later":["Orders.*"],"skip":[]}') FROM refusal(undo());
INSERT INTO "Orders" VALUES (2, 'other', 'new');
SELECT undo('{Orders.*}') \gset
\set said `psql -XAtqc :'undo' 2>&1`
SELECT test.equal(regexp_count(:'said', 'as jsonb prints it'), 1, 'warnings of a repeated undo');
SELECT test.equal(array_agg(id ORDER BY id), '{3, 4}', 'the new order 2 gets no items') FROM items;

-- A parent is deleted.
CALL mistake('job', 'DELETE FROM items; DELETE FROM tags');
DELETE FROM "Orders" WHERE id = 3;
SELECT test.equal(ARRAY[state, violated], '{23503, items_order_id_fkey}'),
       test.equal(offer, 'Arguments {"keep_later":["items.*","tags.*"],"skip":[]}') FROM refusal(undo());
SELECT undo('{tags.*}') \gset
\set said `psql -XAtq -c 'BEGIN; SET CONSTRAINTS ALL DEFERRED' -c :'undo' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +restored rows violate a deferred.*\nArguments for undo_changes', :'said');
SELECT undo(substring(:'said' FROM $$keep_later => '([^']*)'$$)::text[]) \gset
\set said `psql -XAtq -c 'BEGIN; SET CONSTRAINTS ALL DEFERRED' -c :'undo' -c COMMIT 2>&1`
SELECT test.holds(:'said' !~ 'deferred', :'said'), test.equal(array_agg(id), '{4}') FROM items;

-- The older transaction's undo removes the violating row again.
CALL mistake('job', 'INSERT INTO items VALUES (9, 7)', 'DELETE FROM items WHERE id = 9');
DELETE FROM "Orders" WHERE id = 7;
SELECT undo() \gset
\set said `psql -XAtq -c 'BEGIN; SET CONSTRAINTS ALL DEFERRED' -c :'undo' -c COMMIT 2>&1`
SELECT test.holds(:'said' !~ 'deferred|ERROR', :'said');

-- Only one partition has a unique index, and a real column has the name "*".
INSERT INTO seats VALUES (1, 1), (2, 2), (11, 1);
CALL mistake('job', 'DELETE FROM seats');
INSERT INTO seats VALUES (3, 1), (12, 2);
SELECT test.equal(offer, 'Arguments {"keep_later":["seats.*"],"skip":["seats"]}') FROM refusal(undo('{seats.*}'));
ALTER TABLE seats RENAME "*" TO star;
SELECT test.equal(staying(undo('{seats.*}')), '{seats 1}');

CALL mistake('job', 'UPDATE seats SET star = 1');
UPDATE seats SET id = 13 WHERE id = 12;
SELECT test.equal(offer, 'Arguments {"keep_later":["seats.*"],"skip":[]}', 'a row with another key can stay too') FROM refusal(undo());
SELECT test.equal(staying(undo('{seats.*}')), '{seats 12}');

-- modules: none
-- The table items has a modification time and version counters, which an ORM or a trigger updates
-- on each save. Changes are undone after later saves have moved these columns on.
\ir ../undoing.sql
CREATE TABLE items (id int PRIMARY KEY, price int, stock int, "lastModifiedDate" timestamp(3) DEFAULT '2020-01-01',
                    lock_version int DEFAULT 0, version int DEFAULT 0, price_updated_at timestamptz);
SELECT audit_changes('items');
INSERT INTO items VALUES (1, 30, 5);
\set save 'UPDATE items SET "lastModifiedDate" = "lastModifiedDate" + ''1 day'', lock_version = lock_version + 1'
:save, price = 3;
SELECT undo() \gexec
SELECT test.holds((price, "lastModifiedDate", lock_version) = (30, '2020-01-01', 2), 'an unchanged time returns, and no version is used twice') FROM items;
:save, price = 3;
SELECT undo() \gset
:save, stock = 4;
:undo;
SELECT test.holds((price, stock, lock_version) = (30, 4, 5) AND "lastModifiedDate" > '2021-01-01', 'changed since, it moves on') FROM items;

UPDATE items SET version = 1;
SELECT undo() \gset
UPDATE items SET version = 2;
SELECT test.fails(:'undo', '55000', '"version" has changed since.*revert_changes');
SELECT test.equal(restore_row('items', '1', '1') ->> 'version', '0', 'without a trigger, a version is data');
UPDATE items SET price_updated_at = '2020-01-01';
SELECT undo() \gset
UPDATE items SET price_updated_at = '2020-01-02';
SELECT test.fails(:'undo', '55000', '"price_updated_at" has changed since');

CREATE FUNCTION count_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.version := NEW.version + 1; RETURN NEW; END $$;
CREATE TRIGGER count_version BEFORE UPDATE ON items FOR EACH ROW EXECUTE FUNCTION count_version();
UPDATE items SET price = 3;
SELECT undo() \gset
UPDATE items SET stock = 1;
:undo;
SELECT test.holds((price, stock, version) = (30, 1, 3), 'the trigger counts the undo') FROM items;
SELECT test.equal(restore_row('items', '1', '1') ->> 'version', '4', 'and restore_row');
UPDATE items SET price = 3;
SELECT undo() \gexec
-- restore_row has chosen the inserted values again, which needs a confirmation.
SELECT revert_changes('items', '1', confirm => '{inexact public.items}');
SELECT test.equal(count(*), 0, 'a row whose bookkeeping alone has changed is deleted') FROM items;

DROP TRIGGER count_version ON items;
INSERT INTO items VALUES (1, 1), (2, 2);
:save, price = 1;
SELECT undo() \gset
DELETE FROM items WHERE id = 1;
:undo;
SELECT test.equal(array_agg(price), '{2}', 'a row that was only touched may be gone') FROM items;

CREATE TABLE tags (id int PRIMARY KEY, updated_at timestamptz NOT NULL);
SELECT audit_changes('tags', exclude => '{updated_at}');
INSERT INTO tags VALUES (1, '2020-01-01');
DELETE FROM tags;
SELECT undo() \gexec
SELECT test.equal(count(*), 1, 'an excluded time becomes the present') FROM tags WHERE updated_at > '2021-01-01';

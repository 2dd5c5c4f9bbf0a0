-- modules: none
-- Shelves store the sum of their books' pages and the last title. UPDATEs of book first change only
-- a remark, and then the aggregated columns.
CREATE TABLE shelf (id int PRIMARY KEY, pages int NOT NULL DEFAULT 0, last_title text);
CREATE TABLE book (id int PRIMARY KEY, shelf_id int REFERENCES shelf, pages int, title text, remark text);
CREATE INDEX ON book (shelf_id, id);
INSERT INTO shelf VALUES (1), (2);
INSERT INTO book VALUES (1, 1, 10, 'a'), (2, 2, 20, repeat('b', 100000));
SELECT community_core.create_rollup('shelf', 'pages', 'sum(pages)', 'book');
SELECT community_core.create_rollup('shelf', 'last_title', 'last(title ORDER BY id)', 'book');
UPDATE book SET remark = 'read' WHERE id = 1;

BEGIN;
UPDATE book SET remark = 'lent', pages = pages, title = title || '' WHERE id = 1;
SELECT test.equal(count(*), 0, 'locks on the parent table') FROM pg_locks WHERE pid = pg_backend_pid() AND relation = 'shelf'::regclass;
COMMIT;

UPDATE book SET pages = 30 - pages;
SELECT test.equal(array_agg(pages ORDER BY id), '{20, 10}', 'two rows swap their values') FROM shelf;
UPDATE book SET pages = nullif(pages, 10);
SELECT test.equal(array_agg(pages ORDER BY id), '{20, 0}', 'only the last row changes') FROM shelf;
UPDATE book SET title = repeat('c', 100000) WHERE id = 2;
SELECT test.equal(left(last_title, 1), 'c', 'a compressed value changes') FROM shelf WHERE id = 2;

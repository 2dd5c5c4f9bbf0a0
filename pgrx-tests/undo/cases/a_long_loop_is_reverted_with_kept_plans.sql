-- modules: none
-- slow
-- A loop of many transactions makes a revert prepare its statements. Each must still see its own rows.
\ir ../reverting.sql
CREATE TABLE shelves (id int PRIMARY KEY);
CREATE TABLE books (id int PRIMARY KEY, shelf_id int REFERENCES shelves, code text UNIQUE, price int CHECK (price > 0));
SELECT audit_tables();
INSERT INTO shelves VALUES (0);
INSERT INTO books SELECT n, 0, 'code ' || n, n FROM generate_series(1, 24) n;
CREATE TABLE before AS TABLE books;

SET community_core.audit_context = 'loop';
SELECT format('INSERT INTO shelves VALUES (%s)', n), format('UPDATE books SET price = price + 100 WHERE id = %s', n),
       format('DELETE FROM books WHERE id = %s', n + 12)
FROM generate_series(1, 12) n \gexec
RESET community_core.audit_context;

-- These changes concern the oldest transactions, which the revert reaches last.
INSERT INTO books VALUES (99, 1, 'code 13', 1);
UPDATE books SET price = 7 WHERE id = 1;

-- A failed call leaves no plan behind that the next one could use after a migration.
CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'refused'; END $$;
CREATE TRIGGER refuse BEFORE UPDATE ON books FOR EACH ROW WHEN (NEW.id = 2) EXECUTE FUNCTION refuse();
SELECT test.fails($$SELECT revert_changes('public_audit.audit_log', context => 'loop', confirm => '{partial}')$$, 'P0001', 'refused');
DROP TRIGGER refuse ON books;
ALTER TABLE books ALTER price TYPE bigint;

SET client_min_messages = error;
SELECT test.equal(lines($$SELECT * FROM revert_changes('public_audit.audit_log', context => 'loop', confirm => '{partial, inexact public.books}')
                          WHERE outcome <> 'reverted'$$),
    'books 1 {price} changed since; books 13 value taken; shelves 1 still referenced');
SELECT test.equal(array_agg(id ORDER BY id), '{1, 13}', 'the books that differ') FROM (TABLE before EXCEPT TABLE books) differing;

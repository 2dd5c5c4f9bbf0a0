-- modules: none
-- Each undo is previewed in a transaction that is rolled back, once before and once after following its warning's hint.
\ir ../reverting.sql
CREATE TABLE prices (id int PRIMARY KEY, amount int, currency text);
CREATE TABLE pages (id int PRIMARY KEY, parent_id int, lft int, rght int, title text, body oid, words tsvector);
INSERT INTO prices VALUES (1, 10, 'EUR'), (2, 20, 'EUR');
INSERT INTO pages VALUES (1, NULL, 1, 6), (2, 1, 2, 3), (3, 1, 4, 9);
SELECT audit_tables();

CALL mistake('job', $$UPDATE prices SET amount = amount * 11, currency = 'SEK'$$);
UPDATE prices SET amount = 99 WHERE id = 1;
SELECT revert('prices', '{partial}') AS revert \gset
\set said `psql -XAtq -c :'revert' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING:  the revert is partial', :'said');
SELECT test.equal(array_agg(prices::text ORDER BY id), '{"(1,99,EUR)", "(2,20,EUR)"}') FROM prices;

-- Page 3 ends outside its parent.
CALL mistake('job', 'DELETE FROM pages WHERE id = 2');
SELECT revert('pages') AS revert \gset
\set said `psql -XAtq -c BEGIN -c :'revert' -c ROLLBACK 2>&1`
SELECT test.holds(:'said' ~ 'WARNING:  the tree in public.pages was already inconsistent', :'said');
UPDATE pages SET rght = 5 WHERE id = 3;
\set said `psql -XAtq -c :'revert' 2>&1`
SELECT test.holds(:'said' ~ 'reverted' AND :'said' !~ 'WARNING', :'said');

-- A tree that breaks needs its confirmation.
CALL mistake('job', 'DELETE FROM pages WHERE id = 2');
UPDATE pages SET lft = 2 WHERE id = 3;
SELECT test.fails(revert('pages'), '55000', 'tree public.pages');
SELECT test.equal(lines(revert('pages', '{tree public.pages}')), 'pages 2 reverted');

-- A trigger recomputes the search vector. Only the oid of a missing large object needs a confirmation.
CREATE FUNCTION index_title() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.words := to_tsvector('simple', coalesce(NEW.title, 'none')); RETURN NEW; END $$;
CREATE TRIGGER index_title BEFORE UPDATE ON pages FOR EACH ROW EXECUTE FUNCTION index_title();
CALL mistake('job', $$UPDATE pages SET title = 'a', body = 77 WHERE id = 1$$);
SELECT undo() AS undo \gset
\set said `psql -XAtq -c BEGIN -c :'undo' -c ROLLBACK 2>&1`
SELECT test.holds(:'said' ~ 'reverted' AND :'said' !~ 'WARNING', :'said');
CALL mistake('job', 'UPDATE pages SET body = 78 WHERE id = 1');
SELECT test.holds(detail ~ '^inexact public.pages: column "body".*large object', detail) FROM refusal(undo());
SELECT lo_create(77);
SELECT test.equal(lines(undo()), 'pages 1 {body} reverted');

-- modules: none
-- The owner has excluded a secret whose name does not show it, and columns that cannot be secrets.
\ir ../reverting.sql
CREATE TABLE shares (id int PRIMARY KEY, pin text);
CREATE TABLE pages (id int PRIMARY KEY, views int, seen_at timestamptz, is_cached boolean, words tsvector);
INSERT INTO shares VALUES (1, '1234');
INSERT INTO pages VALUES (1, 20, now(), true, 'word');
SELECT audit_tables(exclude => '{shares.pin, pages.views, pages.seen_at, pages.is_cached, pages.words}');

CALL mistake('0', 'DELETE FROM shares');
SELECT test.fails(undo(), '55000', 'inexact public.shares');
SELECT test.fails(format($$SELECT restore_row('shares', '1', %L)$$, entry), '55000', 'column "pin" should have') FROM audit_history('shares', '1');
CALL mistake('0', 'DELETE FROM pages');
SELECT test.equal(lines(undo()), 'pages 1 reverted');

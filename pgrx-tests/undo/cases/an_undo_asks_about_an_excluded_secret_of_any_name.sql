-- modules: none
-- The owner has excluded a secret whose name does not show it, a salary, and columns that have a default or are computed.
\ir ../reverting.sql
CREATE TABLE shares (id int PRIMARY KEY, pin text);
CREATE TABLE pages (id int PRIMARY KEY, views int DEFAULT 0, seen_at timestamptz DEFAULT now(), is_cached boolean DEFAULT false, words tsvector);
CREATE TABLE staff (id int PRIMARY KEY, salary numeric, is_ill boolean, otp_secret int DEFAULT 0, note text DEFAULT '');
INSERT INTO staff VALUES (1);
INSERT INTO shares VALUES (1, '1234');
INSERT INTO pages VALUES (1, 20, now(), true, 'word');
SELECT audit_tables(exclude => '{shares.pin, pages.views, pages.seen_at, pages.is_cached, pages.words, staff.salary, staff.is_ill, staff.note}');

CALL mistake('0', 'DELETE FROM shares');
SELECT test.fails(undo(), '55000', 'inexact public.shares');
SELECT test.fails(format($$SELECT restore_row('shares', '1', %L)$$, entry), '55000', 'column "pin" should have') FROM audit_history('shares', '1');
CALL mistake('0', 'DELETE FROM pages');
SELECT test.equal(lines(undo()), 'pages 1 reverted');
CALL mistake('0', 'DELETE FROM staff');
SELECT test.equal(ARRAY(SELECT name[1] FROM regexp_matches(detail, 'column "(\w+)"', 'g') AS name), '{is_ill, note, otp_secret, salary}') FROM refusal(undo());

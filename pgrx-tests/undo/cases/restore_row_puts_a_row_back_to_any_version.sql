-- modules: none
-- slow
\ir ../undoing.sql
CREATE TABLE pages (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, title text, body text, price numeric(6, 2), due timestamptz,
                    password varchar(20) NOT NULL, loud text GENERATED ALWAYS AS (upper(title)) STORED, notes int NOT NULL,
                    updated_at timestamptz DEFAULT '2020-01-01', lock_version int DEFAULT 0);
CREATE TABLE notes (id int PRIMARY KEY, page int REFERENCES pages ON DELETE CASCADE);
SELECT create_rollup('pages', 'notes', 'count(*)', 'notes');
INSERT INTO pages (title, body, password, notes) VALUES ('one', repeat('large', 200001), 'x', 0), ('other', '', 'y', 0);
SELECT audit_changes('pages', exclude => '{password, notes}', erasable => true), set_option('pages', 'record', 'changes');
UPDATE pages SET title = 'two', lock_version = 1;
INSERT INTO notes VALUES (1, 1);
ALTER TABLE pages ADD hidden boolean NOT NULL DEFAULT true;
ALTER TABLE pages ALTER hidden SET DEFAULT false;
UPDATE pages SET title = 'three', price = 5, hidden = false, lock_version = 2 WHERE id = 1;
ALTER TABLE pages RENAME title TO name;
SELECT test.equal(restore_row('pages', '1', '1') - '{body, updated_at}'::text[],
                  '{"id": 1, "name": "two", "loud": "TWO", "price": null, "due": null, "hidden": false, "lock_version": 3}');
SELECT test.holds((length(body), password, notes) = (1000005, 'x', 1) AND updated_at > '2021-01-01', 'unknown values stay')
FROM pages WHERE id = 1;
SELECT test.equal(context, 'restore of entry 1') FROM audit_log WHERE id = 4;
SELECT test.equal(restore_row('pages', '1', '1') ->> 'lock_version', '3', 'the present version is not written again');
SELECT test.equal(restore_row('pages', '1', '1', before => true) ->> 'name', 'one');
SELECT test.equal(name, 'two', 'no other row changes') FROM pages WHERE id = 2;
SET TimeZone = 'Asia/Tokyo';
SELECT restore_row('pages', '1', '3', '{"price": "7.5", "due": "2030-01-01", "password": "z"}');
SELECT test.holds((name, price, due, password) = ('three', 7.5, '2030-01-01', 'z'), 'overrides read as in SQL') FROM pages WHERE id = 1;

DELETE FROM pages WHERE id = 1;
SELECT test.fails(undo(), '55000', 'inexact public.pages'), test.fails($$SELECT restore_row('pages', '1', '1')$$, '55000', 'hash.*overrides');
SELECT restore_row('pages', '1', '1', jsonb_build_object('body', repeat('again', 200001), 'hidden', true));
SELECT test.holds((name, hidden, lock_version, length(password), notes) = ('two', true, 6, 20, 0), 'a missing row is filled') FROM pages WHERE id = 1;
SELECT test.fails(format($$SELECT restore_row('pages', '1', %s)$$, arguments), state, pattern) FROM (VALUES
    ($$'2'$$, '22023', 'has no entry'), ($$last_entry(), before => true$$, '22023', 'did not exist'), ($$'1', '[]'$$, '22023', 'JSON object'),
    ($$'1', '{"id": 3}'$$, '22023', 'primary key'), ($$'1', '{"loud": ""}'$$, '22023', 'computes'), ($$'1', '{"title": ""}'$$, '42703', 'title'),
    ($$'1', NULL$$, '22004', 'overrides'), ($$'1', to_jsonb(repeat('x', 17000000))$$, '22001', '')) AS wrong (arguments, state, pattern);
SELECT erase_audit_record('pages', '1');
SELECT test.fails($$SELECT restore_row('pages', '1', '1')$$, '55000', 'erased');

-- Grants and policies decide.
\set restore 'SELECT restore_row(''pages'', ''2'', ''2'', before => true)'
SET ROLE authenticated;
SELECT test.fails(call, '42501', 'audit_log') FROM unnest(ARRAY[
    :'restore', $$SELECT restore_row('pages', '9', 'x')$$, $$SELECT undo_transaction('pages', 'x')$$]) call;
RESET ROLE;
GRANT SELECT ON audit_log TO authenticated;
SET ROLE authenticated;
SELECT test.fails(:'restore', '42501', 'pages');
RESET ROLE;
GRANT SELECT (id, name), UPDATE ON pages TO authenticated;
ALTER TABLE pages ENABLE ROW LEVEL SECURITY;
CREATE POLICY reads ON pages FOR SELECT USING (true);
SET ROLE authenticated;
SELECT test.fails(:'restore', '42501', 'row security keeps');
RESET ROLE;
CREATE POLICY writes ON pages FOR UPDATE USING (true);
SET ROLE authenticated;
SELECT test.equal((:restore), '{"id": 2, "name": "other"}', 'the result has the readable columns');
RESET ROLE;
ALTER TABLE audit_log ENABLE ROW LEVEL SECURITY;
CREATE POLICY reads ON audit_log USING (id = 2);
SET ROLE authenticated;
SELECT test.fails(:'restore', '42501', 'hides entries');
RESET ROLE;
ALTER TABLE pages ALTER price TYPE numeric(8, 2) USING price * 100;
SELECT test.fails(:'restore', '55000', 'may have converted column "price"');

CREATE TABLE seats (hall text, place int, guest text, PRIMARY KEY (hall, place));
SELECT audit_changes('seats');
INSERT INTO seats VALUES ('a', 1, 'Ada');
DELETE FROM seats;
SELECT last_entry() \gset
TRUNCATE seats;
SELECT test.equal(restore_row('seats', '["a", 1]', :'last_entry') ->> 'guest', 'Ada', 'a deleted row returns after a TRUNCATE');
SELECT test.equal(count(*), 0) FROM verify_audit();

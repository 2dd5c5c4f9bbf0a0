-- modules: none
-- slow
\ir ../undoing.sql
CREATE TABLE lamps (id int PRIMARY KEY, name text, price int, updated_at timestamp DEFAULT '2020-01-01') PARTITION BY RANGE (id);
CREATE TABLE all_lamps PARTITION OF lamps DEFAULT;
INSERT INTO lamps SELECT n, 'old', 5 FROM generate_series(11, 13) n;
SELECT audit_changes('lamps'), set_option('lamps', 'record', 'changes');
UPDATE lamps SET name = 'new', updated_at = '2021-01-01' WHERE id = 11;
UPDATE lamps SET price = 6 WHERE id = 12;
DELETE FROM lamps WHERE id = 13;
INSERT INTO lamps VALUES (14, 'new', 7);
ALTER TABLE lamps ALTER updated_at TYPE timestamptz;
BEGIN;
SELECT undo_transaction('lamps', '3');
SELECT test.equal(max(updated_at), now(), 'a bookkeeping time becomes the present') FROM lamps;
ROLLBACK;
ALTER TABLE lamps ALTER price TYPE bigint USING price * 100;
ALTER TABLE lamps RENAME price TO "Cents";
SELECT undo_transaction('lamps', '1');
SELECT test.holds((name, "Cents") = ('old', 500) AND updated_at > '2022-01-01') FROM lamps WHERE id = 11;
SELECT test.fails('SELECT ' || call, '55000', '"Cents".*converted.*overrides') FROM unnest(ARRAY[
    $$undo_transaction('lamps', '2')$$, $$undo_transaction('lamps', '3')$$,
    $$restore_row('lamps', '12', '2', before => true)$$, $$restore_row('lamps', '13', '3')$$]) call;
SELECT restore_row('lamps', '12', '2', '{"Cents": 500}', before => true), restore_row('lamps', '13', '3', '{"Cents": 500}');

-- An inserted row goes, unless its converted value has changed since.
UPDATE lamps SET "Cents" = 7 WHERE id = 14;
SELECT test.fails($$SELECT undo_transaction('lamps', '4')$$, '55000', '"Cents" has changed since');
SELECT undo() \gexec
SELECT undo_transaction('lamps', '4');
SELECT test.equal(string_agg(name || "Cents", ' '), 'old500 old500 old500') FROM lamps;

-- The value with which a migration filled a column is converted too.
DELETE FROM lamps WHERE id = 13;
ALTER TABLE lamps ADD watts int DEFAULT 1;
ALTER TABLE lamps ALTER watts TYPE int USING watts * 1000;
SELECT test.fails(call, '55000', '"watts"') FROM unnest(ARRAY[undo(), $$SELECT restore_row('lamps', '13', last_entry())$$]) call;

-- A time passes only if a trigger sets it.
CREATE TABLE notes (id int PRIMARY KEY, body text, saved timestamp, due timestamp);
CREATE FUNCTION save() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.saved = now(); RETURN NEW; END';
CREATE TRIGGER save BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION save();
SELECT audit_changes('notes');
INSERT INTO notes VALUES (1, 'one', '2020-01-01', '2020-01-01');
UPDATE notes SET body = 'two';
SELECT last_entry() AS edit \gset
UPDATE notes SET due = '2021-01-01';
ALTER TABLE notes ALTER saved TYPE timestamptz, ALTER due TYPE timestamptz;
SELECT test.fails(call, '55000', '"due".*converted') FROM unnest(ARRAY[undo(), $$SELECT restore_row('notes', '1', last_entry())$$]) call;
SELECT test.equal(count(*), 1) FROM undo_transaction('notes', :'edit');
SELECT test.equal(restore_row('notes', '1', :'edit', '{"due": null}') ->> 'body', 'two');

-- A further cause, or a converted key, leaves a whole gap.
CREATE TABLE texts (body text);
UPDATE notes SET body = 'three';
BEGIN;
ALTER TABLE notes ALTER due TYPE text, INHERIT texts;
SELECT test.fails(undo(), '55000', 'cannot undo the changes of table');
ROLLBACK;
ALTER TABLE notes ALTER id TYPE numeric(5, 1);
SELECT test.fails(undo(), '55000', 'cannot undo the changes of table');
SELECT test.equal(count(*), 0) FROM verify_audit();

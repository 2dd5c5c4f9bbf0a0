-- modules: none
-- slow
-- A trigger books each change of a quantity in a ledger. Another gives each new club a channel. A web role runs the hints.
\ir ../reverting.sql
CREATE TABLE items (id int PRIMARY KEY, quantity int, note text);
CREATE TABLE "Stock moves" (id serial PRIMARY KEY, delta int);
CREATE TABLE clubs (id int PRIMARY KEY);
CREATE TABLE channels (id serial PRIMARY KEY, club_id int REFERENCES clubs ON DELETE CASCADE);
CREATE TABLE notices (body text);
CREATE SCHEMA books CREATE TABLE journal (id serial PRIMARY KEY);
CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE TG_ARGV[0] USING OLD, NEW; RETURN NULL; END $$;
CREATE TRIGGER book AFTER UPDATE OF quantity ON items FOR EACH ROW
EXECUTE FUNCTION run('INSERT INTO "Stock moves" (delta) VALUES ($2.quantity - $1.quantity)');
CREATE TRIGGER welcome AFTER INSERT ON clubs FOR EACH ROW EXECUTE FUNCTION run('INSERT INTO channels (club_id) VALUES ($2.id)');
INSERT INTO items VALUES (1, 0), (2, 0);
INSERT INTO clubs VALUES (1);
SELECT audit_tables(tables => '{items, Stock moves, clubs, channels, notices}');
GRANT ALL ON ALL TABLES IN SCHEMA public TO authenticated;
GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO authenticated;
GRANT USAGE ON SCHEMA public_audit TO authenticated;
GRANT SELECT ON public_audit.audit_log TO authenticated;
SET ROLE authenticated;

CALL mistake('0', 'UPDATE items SET quantity = 20 WHERE id = 1');
SELECT test.equal(preview('items'), '"Stock moves" 1 reverted; "Stock moves" 2 inexact; "Stock moves" can be skipped; items 1 {quantity} reverted');
SELECT test.holds(hint !~ 'skip', 'the target is not offered') FROM refusal(revert('"Stock moves"'));
SELECT substring(hint FROM 'run: (.*?);') FROM audit_feed('items', page_size => 1), refusal(format('SELECT undo_transaction(%L, %L)', 'items', entry)) \gexec
SELECT test.equal(sum(delta), 0, 'the stock'), test.equal(count(*), 2, 'movements') FROM "Stock moves";

-- Skipping the channels would lose those that the call restores.
CALL mistake('0', 'DELETE FROM clubs');
SELECT test.equal(offer, '{inexact public.channels}'), test.holds(preview('clubs') !~ 'skipped') FROM refusal(revert('clubs'));

-- The trigger changes a row that stays as a whole, or inserts into a table without a key, or into one of another log.
RESET ROLE;
CREATE TRIGGER clear AFTER UPDATE OF note ON items FOR EACH ROW WHEN (NEW.id = 1 AND NEW.note IS NULL)
EXECUTE FUNCTION run($$UPDATE items SET note = 'cleared' WHERE id = 2$$);
CALL mistake('0', $$UPDATE items SET note = 'wrong'$$);
CALL later('7', $$UPDATE items SET note = 'mine' WHERE id = 2$$);
SELECT test.equal(offer, '{inexact public.items, partial}') FROM refusal(revert('items', '{partial}'));

CREATE OR REPLACE TRIGGER clear AFTER UPDATE ON items EXECUTE FUNCTION run($$INSERT INTO notices VALUES ('saved')$$);
SELECT test.equal(offer, '{partial, skip public.notices}') FROM refusal(revert('items', '{partial}'));
SELECT audit_tables(schema => 'books');
CREATE OR REPLACE TRIGGER clear AFTER UPDATE ON items EXECUTE FUNCTION run('INSERT INTO books.journal DEFAULT VALUES');
SELECT test.equal(offer, '{inexact books.journal, partial}') FROM refusal(revert('items', '{partial}'));
SELECT test.equal(state, NULL, detail) FROM refusal(revert('items', '{partial, skip books.journal}'));

-- modules: none
-- slow
-- Triggers on payments charge a wallet, fill an outbox and end sessions. Only payments and shops are audited.
\ir ../reverting.sql
CREATE TABLE shops (slug text PRIMARY KEY, changed_at timestamptz);
CREATE TABLE signs (shop text REFERENCES shops ON UPDATE CASCADE);
CREATE TABLE wallets (id int PRIMARY KEY, balance int) PARTITION BY RANGE (id);
CREATE TABLE tills (id int PRIMARY KEY, total int DEFAULT 0);
CREATE TABLE payments (id int PRIMARY KEY, amount int, till_id int REFERENCES tills);
CREATE TABLE all_wallets PARTITION OF wallets DEFAULT;
CREATE TABLE outbox (event text);
CREATE TABLE sessions (id int);
INSERT INTO shops VALUES ('a');
INSERT INTO signs VALUES ('a');
INSERT INTO tills VALUES (1);
INSERT INTO wallets VALUES (1, 90);
INSERT INTO payments VALUES (1, 10, 1);
SELECT create_rollup('tills', 'total', 'count(*)', 'payments');
CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE TG_ARGV[0]; RETURN NULL; END $$;
CREATE TRIGGER announce AFTER INSERT ON payments EXECUTE FUNCTION run('INSERT INTO outbox VALUES (1); DELETE FROM sessions');
CREATE TRIGGER announce AFTER UPDATE ON shops EXECUTE FUNCTION run('INSERT INTO outbox VALUES (2)');
SELECT audit_tables(tables => '{shops, payments}');

-- New rows, a rollup and a cascade need no confirmation. Sessions do until they are skipped.
INSERT INTO sessions VALUES (1);
CALL mistake('0', $$DELETE FROM payments; UPDATE shops SET slug = 'b'$$);
SELECT test.equal(offer, '{inexact public.sessions}') FROM refusal(undo());
SELECT audit_tables(tables => '{payments}', skip => '{sessions}');
SELECT test.equal(lines(undo()), 'payments 1 reverted; shops a {slug} reverted');

-- A rollup explains only its own updates, also if the trigger's table feeds it.
CREATE TABLE branches (id int PRIMARY KEY, total int DEFAULT 0, fees int DEFAULT 0);
INSERT INTO branches VALUES (1);
ALTER TABLE tills ADD branch_id int DEFAULT 1 REFERENCES branches;
SELECT create_rollup('branches', 'total', 'sum(total)', 'tills');
CALL mistake('0', 'DELETE FROM payments');
SELECT test.equal(lines(undo()), 'payments 1 reverted');
CREATE TRIGGER charge AFTER UPDATE ON shops EXECUTE FUNCTION run('UPDATE branches SET fees = fees + 1');
CALL mistake('0', $$UPDATE shops SET slug = 'b'$$);
SELECT test.equal(offer, '{inexact public.branches}') FROM refusal(undo());

CREATE TRIGGER tip AFTER INSERT ON payments EXECUTE FUNCTION run('UPDATE branches SET fees = fees + 1');
CALL mistake('0', 'DELETE FROM payments');
SELECT test.equal(offer, '{inexact public.branches}') FROM refusal(undo());
DROP TRIGGER tip ON payments;
SELECT test.equal(lines(undo()), 'payments 1 reverted');
SELECT test.equal(total, 1, 'the restored payment') FROM branches;

CREATE TRIGGER charge AFTER INSERT ON payments EXECUTE FUNCTION run('UPDATE wallets SET balance = balance - 10');
CALL mistake('0', 'DELETE FROM payments');
SELECT test.equal(offer, '{inexact public.wallets}') FROM refusal(undo());
SELECT test.equal(preview('payments'), 'payments 1 reverted; wallets inexact');
BEGIN;
SELECT test.equal(state, NULL, 'confirmed') FROM refusal(undo('{inexact public.wallets}'));
ROLLBACK;
SELECT audit_tables(tables => '{payments}', skip => '{wallets}');
SELECT test.equal(lines(undo()), 'payments 1 reverted');

-- The tables of a benchmark are the extension's own.
CREATE TABLE staff (id int PRIMARY KEY, pay int);
CREATE TABLE consents (user_id int PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);
INSERT INTO staff SELECT n, n FROM generate_series(1, 12) n;
INSERT INTO consents SELECT id FROM staff;
SELECT create_benchmark('public.pays', 'SELECT id AS subject, pay AS value, now() AS observed_at, 1 AS team FROM staff',
                        dimensions => '{team}', consent => 'consents', watch => '{"staff": "id"}', minimum => 0, maximum => 100);
CREATE TRIGGER announce AFTER UPDATE ON staff EXECUTE FUNCTION run('INSERT INTO outbox VALUES (3)');
SELECT audit_tables(tables => '{staff, consents}');
CALL mistake('0', 'UPDATE staff SET pay = 99 WHERE id = 1; INSERT INTO staff VALUES (13, 5); INSERT INTO consents VALUES (13)');
SELECT test.equal(lines(undo()), 'consents 13 reverted; staff 1 {pay} reverted; staff 13 reverted');

-- The undo writes only a vote. The trigger belongs to a table that two rollups update.
CREATE TABLE authors (id int PRIMARY KEY, votes int DEFAULT 0, updated_at timestamptz);
CREATE TABLE poems (id int PRIMARY KEY, author_id int REFERENCES authors, votes int DEFAULT 0);
CREATE TABLE votes (id int PRIMARY KEY, poem_id int REFERENCES poems);
CREATE TABLE prizes (paid int);
INSERT INTO authors VALUES (1);
INSERT INTO poems VALUES (1, 1);
INSERT INTO votes VALUES (1, 1);
INSERT INTO prizes VALUES (0);
SELECT create_rollup('poems', 'votes', 'count(*)', 'votes'), create_rollup('authors', 'votes', 'sum(votes)', 'poems');
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.updated_at := clock_timestamp(); RETURN NEW; END $$;
CREATE TRIGGER touch BEFORE UPDATE ON authors FOR EACH ROW EXECUTE FUNCTION touch();
SELECT audit_tables(tables => '{authors, poems, votes}');
CALL mistake('0', 'DELETE FROM votes');
SELECT test.equal(state, NULL, 'with a trigger that sets only the time') FROM refusal(undo());
CREATE TRIGGER pay AFTER UPDATE ON authors FOR EACH ROW WHEN (NEW.votes > OLD.votes) EXECUTE FUNCTION run('UPDATE prizes SET paid = paid + 1');
CALL mistake('0', 'DELETE FROM votes');
SELECT test.equal(offer, '{inexact public.prizes}') FROM refusal(undo());

-- Without the entry of its new time, nothing in the log leads to that table.
DROP TRIGGER touch ON authors;
INSERT INTO votes VALUES (2, 1);
CALL mistake('0', 'DELETE FROM votes');
SELECT test.equal(offer, '{inexact public.prizes}') FROM refusal(undo());

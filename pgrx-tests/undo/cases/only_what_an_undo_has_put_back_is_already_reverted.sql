-- modules: none
-- slow
-- Later changes give a value or a row its former state, by chance or on purpose.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE banks (id int PRIMARY KEY);
CREATE TABLE accounts (id int PRIMARY KEY, bank int REFERENCES banks, name text, balance numeric, purse jsonb, leave interval DEFAULT '8 hours');
CREATE TABLE vouchers (id int PRIMARY KEY, state text);
CREATE TABLE roles (id serial PRIMARY KEY, name text);
INSERT INTO banks VALUES (1), (2);
INSERT INTO accounts SELECT n, 1, 'Ada', 500, '{"coins": {"gold": 5}, "color": "red"}' FROM generate_series(1, 2) n;
SELECT audit_tables();

CALL mistake('0', 'UPDATE accounts SET balance = balance + 100 * (2 * id - 3)');
CALL later('7', 'UPDATE accounts SET balance = balance + 100 WHERE id = 1');
SELECT test.equal(preview('accounts'), 'accounts 1 {balance} inexact by 7; accounts 2 {balance} reverted');
-- The undo of a withdrawal only returns to the deposit.
CALL later('8', 'UPDATE accounts SET balance = balance - 100 WHERE id = 1');
SELECT undo_transaction('accounts', (SELECT entry FROM audit_feed('accounts') LIMIT 1));
SELECT test.equal(offer, '{inexact public.accounts}') FROM refusal(undo());
-- If the call writes nothing, it can do no harm.
CALL later('7', 'UPDATE accounts SET balance = 500');
SELECT test.equal(lines(undo()), 'accounts 1 {balance} already reverted; accounts 2 {balance} already reverted');

-- A first call has put one balance back. A text and a foreign key are no amounts.
CALL mistake('0', 'UPDATE accounts SET balance = 1 WHERE id = 1', $$UPDATE accounts SET balance = 1, name = 'Eve', bank = 2 WHERE id = 2$$);
SELECT undo_transaction('accounts', (SELECT entry FROM audit_feed('accounts', key => '1') LIMIT 1));
CALL later('7', $$UPDATE accounts SET name = 'Ada', bank = 1$$);
SELECT test.equal(lines(undo()), 'accounts 1 {balance} already reverted; accounts 2 {balance} reverted; accounts 2 {bank,name} already reverted');

-- The number is a key of a document, whose other key the call reverts.
CALL mistake('0', $$UPDATE accounts SET purse = '{"coins": {"gold": 4}, "color": "blue"}' WHERE id = 1$$);
CALL later('7', $$UPDATE accounts SET purse = jsonb_set(purse, '{coins,gold}', '5')$$);
SELECT test.equal(offer, '{inexact public.accounts}') FROM refusal(undo());

-- A balance of time is an amount too.
CALL mistake('0', $$UPDATE accounts SET leave = leave + interval '2 hours' * (2 * id - 3)$$);
CALL later('7', $$UPDATE accounts SET leave = leave + '2 hours' WHERE id = 1$$);
SELECT test.equal(preview('accounts'), 'accounts 1 {leave} inexact by 7; accounts 2 {leave} reverted');

-- Removing the rest of an import refunds nothing, even if the import has updated its own rows.
CALL mistake('0', 'INSERT INTO vouchers VALUES (1), (2)', $$UPDATE vouchers SET state = 'valid'$$);
CALL later('7', 'DELETE FROM vouchers WHERE id = 1');
SELECT test.equal(state, NULL, detail) FROM refusal(undo());
CALL mistake('0', 'INSERT INTO vouchers VALUES (3); DELETE FROM banks WHERE id = 2');
CALL later('7', 'DELETE FROM vouchers');
SELECT test.equal(preview('banks'), 'banks 2 reverted; vouchers 3 inexact by 7; vouchers can be skipped');
SELECT test.equal(lines(revert('banks', '{skip vouchers}')), 'banks 2 reverted');

-- A form deletes the roles in one transaction, and inserts them in the next. The mistake lives on in a new row.
CALL mistake('0', $$INSERT INTO roles (name) VALUES ('admin')$$);
CALL later('7', 'DELETE FROM roles');
SELECT test.equal(lines(undo()), 'roles 1 already reverted');
CALL later('7', $$INSERT INTO roles (name) VALUES ('admin')$$);
SELECT test.equal(preview('roles'), 'roles 1 inexact by 7'), test.fails(undo(), '55000', 'inexact public.roles');

-- An undo also deletes and inserts in one transaction.
CALL mistake('0', $$DELETE FROM roles; INSERT INTO roles (name) VALUES ('guest')$$);
CALL later('9', undo());
SELECT test.equal(lines(undo()), 'roles 2 already reverted; roles 3 already reverted');

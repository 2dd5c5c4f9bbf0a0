-- modules: none
-- Money moves between the tables of two logs, in one transaction and in two. Then the log is pruned.
\ir ../reverting.sql
CREATE TABLE wallets (id int PRIMARY KEY, cents int);
CREATE SCHEMA billing CREATE TABLE accounts (id int PRIMARY KEY, cents int, wallet_id int REFERENCES public.wallets);
INSERT INTO wallets VALUES (1, 100), (2, 0);
INSERT INTO billing.accounts VALUES (1, 0);
SELECT audit_tables(), audit_tables(schema => 'billing');

CALL mistake('0', 'UPDATE wallets SET cents = 0; UPDATE billing.accounts SET cents = 100');
SELECT test.equal(offer, '{inexact billing_audit.audit_log}') FROM refusal(revert('wallets'));
BEGIN;
SELECT lines(revert('wallets', '{inexact billing_audit.audit_log}'));
SELECT test.equal(state, NULL, 'the second call of the transaction') FROM refusal(revert('billing.accounts'));
COMMIT;
CALL mistake('0', 'UPDATE wallets SET cents = 0', 'UPDATE billing.accounts SET cents = 100');
SELECT test.equal(offer, '{inexact billing_audit.audit_log}') FROM refusal(revert('wallets'));

-- The other log shows that the wallet had no account.
CALL mistake('0', 'DELETE FROM wallets WHERE id = 2');
SELECT test.equal(lines(revert('wallets')), 'wallets 2 reverted');

SELECT set_option('public_audit.audit_log', 'keep', '1 microsecond');
SELECT clock_timestamp() AS border \gset
CALL cut_audit_log('public_audit.audit_log', :'border');
CALL mistake('0', 'UPDATE wallets SET cents = 5 WHERE id = 2');
SELECT test.equal(offer, '{inexact public_audit.audit_log}') FROM refusal(revert('wallets'));
SELECT test.equal(count(*), 1, 'rows of an undo by entry') FROM undo_transaction('wallets', (SELECT entry FROM audit_feed('wallets')));

-- A custom log does not store the start of a transaction.
CREATE TABLE journal (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, created_at timestamptz DEFAULT clock_timestamp(), transaction_id xid8,
                      table_name text, record_id text, operation text, old_data jsonb, new_data jsonb);
CREATE TABLE tills (id int PRIMARY KEY);
SELECT create_audit_log('journal'), audit_changes('tills', 'journal');
CALL mistake('0', 'UPDATE wallets SET cents = 7 WHERE id = 2; INSERT INTO tills VALUES (1)');
SELECT test.fails(format('SELECT undo_transaction(%L, %L)', 'wallets', entry), '55000', 'inexact public.journal') FROM audit_feed('wallets', page_size => 1);

-- A log that its own owner cannot read may have entries of the request.
UPDATE wallets SET cents = 6 WHERE id = 2;
SELECT format('SELECT revert_changes(%L, %L, confirm => %%L)', 'wallets', entry) AS revert FROM audit_feed('wallets', page_size => 1) \gset
UPDATE pg_class SET relowner = 'anon'::regrole WHERE oid = 'billing_audit.audit_log'::regclass;
SELECT test.holds(detail ~ '^inexact billing_audit.audit_log: .* could not be read', detail) FROM refusal(format(:'revert', '{}'));
SELECT test.equal(state, NULL) FROM refusal(format(:'revert', '{inexact billing_audit.audit_log}'));

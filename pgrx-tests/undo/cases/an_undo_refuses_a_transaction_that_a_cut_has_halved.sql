-- modules: none
-- One transaction inserts a debit and a credit. Pruning removes only the debit's entry before
-- someone tries to undo the transaction.
SET search_path = public, community_core;
\ir ../../engines/ddl/session.sql
CREATE TABLE debits (id int PRIMARY KEY);
CREATE TABLE credits (id int PRIMARY KEY);
SELECT audit_changes('debits'), audit_changes('credits');
SELECT set_option('audit_log', 'keep', '1 microsecond');
-- A younger entry comes first in the chain of credits, so the cut stops before the transaction's entry there.
BEGIN;
INSERT INTO debits VALUES (1);
INSERT INTO credits VALUES (1);
SELECT clock_timestamp() AS border \gset
SELECT test.dblink_exec('INSERT INTO credits VALUES (2)');
COMMIT;
CALL cut_audit_log('audit_log', :'border');
SELECT test.equal(array_agg(table_name), '{credits,credits}') FROM audit_log;
SELECT test.fails($$SELECT undo_transaction('credits', entry) FROM audit_history('credits', '1')$$, '55000', 'cut');

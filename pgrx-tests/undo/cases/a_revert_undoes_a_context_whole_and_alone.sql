-- modules: none
-- A request writes to dials and marks in three transactions, two of which overlap. revert_changes is
-- called with invalid arguments and missing privileges, then successfully, and then on its own
-- undo.
\ir ../undoing.sql
CREATE TABLE dials (id int PRIMARY KEY, value int);
CREATE TABLE marks (id int PRIMARY KEY, dial int REFERENCES dials ON DELETE CASCADE);
SELECT audit_changes('dials'), audit_changes('marks');
BEGIN;
SET community_core.audit_context = 'first';
INSERT INTO dials VALUES (100, 0);
SET community_core.audit_context = 'second';
INSERT INTO dials VALUES (101, 0);
COMMIT;

-- The transaction that starts first changes dial 100 last.
SET community_core.audit_context = 'request';
BEGIN;
INSERT INTO dials VALUES (102, 0);
\! psql -qX -c "SET community_core.audit_context = 'request'; UPDATE dials SET value = 1 WHERE id = 100"
UPDATE dials SET value = 2 WHERE id = 100;
COMMIT;
INSERT INTO marks VALUES (200, 102);
RESET community_core.audit_context;

SELECT test.fails(format($$SELECT revert_changes('dials', %s)$$, arguments), state, pattern) FROM (VALUES
    ($$context => NULL$$, '22023', 'either'), ($$context => ''$$, '22023', 'either'), ($$'1', 'request'$$, '22023', 'not both'),
    ($$context => 'other'$$, '22023', 'no changes'), ($$context => 'first'$$, '55000', 'shares a transaction with context "second"'),
    ($$context => 'request', confirm => '{skip marks}'$$, '55000', 'none of the changes to the target')) AS bad (arguments, state, pattern);

\set undo 'SELECT * FROM revert_changes(''audit_log'', context => ''request'')'
GRANT ALL ON dials, marks TO pg_monitor;
SET ROLE pg_monitor;
SELECT test.fails(:'undo', '42501', 'audit_log');
RESET ROLE;
GRANT SELECT ON audit_log TO pg_monitor;
ALTER TABLE audit_log ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON audit_log USING (table_name = 'marks');
SET ROLE pg_monitor;
SELECT test.fails(:'undo', '42501', 'hides entries of the context');
RESET ROLE;
ALTER POLICY visible ON audit_log USING (true);
SET ROLE pg_monitor;
SELECT test.equal(array_agg(action || ' ' || key), '{remove 200, update 100, remove 102, update 100}') FROM (:undo) undone;
SELECT test.equal(array_agg(value), '{0, 0}', 'dial values after the undo') FROM dials;
SELECT test.equal(array_agg(DISTINCT outcome), '{already reverted}') FROM (:undo) undone;
SELECT revert_changes('marks', context => 'undo of context request');
SELECT test.equal(array_agg(value ORDER BY id), '{2, 0, 0}', 'dial values after the undo is undone') FROM dials;

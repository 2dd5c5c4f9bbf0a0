-- modules: none
-- A log with two lanes is pruned. Row 1 loses all its entries, row 2 loses its newest entry but
-- keeps an older one, and row 3 is updated afterwards.
SET search_path = public, community_core;
CREATE TABLE t (id int PRIMARY KEY, v int);
SELECT audit_changes('t');
SELECT set_option('audit_log', 'keep', '1 microsecond'), set_option('audit_log', 'lanes', '2');
INSERT INTO t VALUES (1, 0), (2, 0), (3, 0);
\ir ../../ddl/session.sql
SELECT test.dblink_connect('other', :'connection');
-- Row 2 is last written by a transaction that began before the border, in another lane than its entry before.
BEGIN;
SELECT test.dblink_exec('other', format($$BEGIN; UPDATE t SET v = 1 WHERE id = 3; PREPARE TRANSACTION %L$$, :'DBNAME'));
SELECT clock_timestamp() AS border \gset
SELECT test.dblink_exec('other', 'UPDATE t SET v = 1 WHERE id = 2');
SELECT test.dblink_exec('other', format('COMMIT PREPARED %L', :'DBNAME'));
UPDATE t SET v = 2 WHERE id = 2;
COMMIT;
CALL cut_audit_log('audit_log', :'border');
UPDATE t SET v = 2 WHERE id = 3;
SELECT test.equal(array_agg(new_data ->> 'v'), '{1}', 'v in the remaining entry of row 2') FROM audit_history('t', '2');
SELECT test.equal(audit_row_at('t', id::text, now()), to_jsonb(t)) FROM t;
SELECT test.fails($$SELECT audit_row_at('t', '1', '-infinity')$$, '55000', 'cut part');
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording('t');

\set said `psql -XAtqc "SELECT community_core.audit_table_at('t', '-infinity')" 2>&1`
SELECT test.equal(count(*), 3, 'the error names a time that works') FROM audit_table_at('t', substring(:'said' FROM 'ends at (.* UTC)')::timestamptz);

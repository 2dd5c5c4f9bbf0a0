-- modules: none
-- slow
-- A log has 3,000 old entries of one table and two of another, and gets the index that status()
-- suggests. The table statistics show how many entries audit_table_at reads for the small table.
SET search_path = public, community_core;
CREATE TABLE busy (id int PRIMARY KEY);
CREATE TABLE quiet (id int PRIMARY KEY, n int);
SELECT audit_changes('busy'), audit_changes('quiet');
ALTER TABLE audit_log SET (autovacuum_enabled = off);
INSERT INTO busy SELECT generate_series(1, 3000);
INSERT INTO quiet VALUES (1, 1);
SELECT clock_timestamp() AS moment \gset
UPDATE quiet SET n = 2;
UPDATE pg_class SET reltuples = 200000 WHERE oid = 'audit_log'::regclass;
SELECT replace(hint, 'CONCURRENTLY', '') AS hint FROM status() WHERE (check_name, object) = ('index', 'public.audit_log') \gset
:hint;
UPDATE pg_class SET reltuples = 200000 WHERE oid = 'audit_log'::regclass;
SELECT test.equal(count(*), 0, 'the hint ends the warning') FROM status() WHERE check_name = 'index';
ANALYZE audit_log;
CREATE VIEW rows_read AS SELECT seq_tup_read + idx_tup_fetch AS n FROM pg_stat_xact_user_tables WHERE relname = 'audit_log';
BEGIN;
SELECT n AS before FROM rows_read \gset
SELECT test.equal(array_agg(r ->> 'n'), '{1}', 'n before the update') FROM audit_table_at('quiet', :'moment') r;
SELECT test.holds(n - :before < 30, (n - :before)::text) FROM rows_read;
COMMIT;

-- modules: none
-- slow
-- A log with 2,000 entries and one erasure is pruned. Then the index that finds erasures in the
-- seal table is dropped, to imitate an older log.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY);
SELECT audit_changes('visits', erasable => true);
ALTER TABLE audit_log SET (autovacuum_enabled = off);
INSERT INTO visits VALUES (1), (2);
SELECT now() AS moment \gset
INSERT INTO visits SELECT generate_series(3, 2000);
SELECT erase_audit_record('visits', '1');
ANALYZE audit_log_seal;
SELECT set_option('audit_log', 'keep', '1 millisecond');
CALL cut_audit_log('audit_log', :'moment');
SELECT pg_stat_force_next_flush();
SELECT test.holds(pg_stat_get_numscans('audit_log_seal_chain_sequence_idx'::regclass) > 0, 'the index was scanned');
SELECT test.equal(count(*), 1998, 'entries left after pruning') FROM audit_log;

DROP INDEX audit_log_seal_chain_sequence_idx;
SELECT create_audit_log('audit_log');
CREATE VIEW test.offers AS SELECT hint FROM status() WHERE check_name = 'index' AND hint ~ 'erasure';
SELECT test.equal(count(*), 0, 'a small log needs none') FROM test.offers;
UPDATE pg_class SET reltuples = 200000 WHERE oid = 'audit_log'::regclass;
SELECT test.equal(count(*), 1, 'suggestions for a large log') FROM test.offers;
TABLE test.offers \gexec
SELECT test.equal(count(*), 0, 'suggestions after the hint') FROM test.offers;

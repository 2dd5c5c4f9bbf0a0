-- modules: none
-- One transaction inserts 1,000 audited rows. The table statistics show how many entries
-- audit_row_at reads to return one of them.
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY);
SELECT audit_changes('prices');
INSERT INTO prices SELECT generate_series(1, 1000);
ANALYZE audit_log;
CREATE VIEW entries_read AS SELECT seq_tup_read + idx_tup_fetch AS number FROM pg_stat_xact_user_tables WHERE relname = 'audit_log';
BEGIN;
SELECT number AS before FROM entries_read \gset
SELECT test.equal(audit_row_at('prices', '1', now()), '{"id": 1}');
SELECT test.holds(number - :before < 10, format('%s entries were read', number - :before)) FROM entries_read;
COMMIT;

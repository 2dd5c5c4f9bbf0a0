-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE t (id int PRIMARY KEY);
SELECT audit_changes('t');
SELECT set_option('audit_log', 'keep', '1 microsecond');
INSERT INTO t SELECT generate_series(1, 4000);
CREATE VIEW size AS SELECT pg_total_relation_size('audit_log') + pg_total_relation_size('audit_log_seal') AS bytes;
SELECT bytes AS before FROM size \gset
CALL cut_audit_log('audit_log');
-- Even VACUUM FULL retains the deleted rows while a session in this database has an older snapshot, as autovacuum may.
-- This session's own snapshot is older while an older transaction runs in any database.
DO $$
DECLARE
    after_cut CONSTANT xid := pg_snapshot_xmax(pg_current_snapshot())::xid;
BEGIN
    WHILE EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND age(backend_xmin) > age(after_cut)) LOOP
        COMMIT;
    END LOOP;
END $$;
VACUUM FULL audit_log, audit_log_seal;
SELECT test.holds(bytes < :before / 3, format('%s of %s bytes stay', bytes, :before)) FROM size;
SELECT test.equal(count(*), 4000, 'an export has every seal') FROM export_audit('audit_log') AS line
WHERE line::jsonb ->> 'chain' = 't' AND line::jsonb ? 'sequence';

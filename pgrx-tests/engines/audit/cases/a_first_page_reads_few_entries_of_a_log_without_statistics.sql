-- modules: none
SET search_path = public, community_core;
CREATE TABLE parcels (id int PRIMARY KEY);
SELECT audit_changes('parcels');
ALTER TABLE audit_log SET (autovacuum_enabled = off);
INSERT INTO parcels SELECT generate_series(1, 3000);

CREATE VIEW rows_read AS SELECT seq_tup_read + idx_tup_fetch AS n FROM pg_stat_xact_user_tables WHERE relname = 'audit_log';
DO $$
DECLARE
    before CONSTANT bigint := (TABLE rows_read);
BEGIN
    PERFORM test.equal(max(key::int), 3000) FROM audit_feed('parcels');
    PERFORM test.equal(max(key::int), 2000) FROM audit_feed('parcels', before => '2001');
    PERFORM test.equal(max(key::int), 3000) FROM audit_feed('parcels', operation => 'INSERT');
    PERFORM test.equal(count(*), 1) FROM audit_feed('parcels', key => '7');
    PERFORM test.equal(count(*), 0) FROM audit_feed('parcels', operation => 'DELETE');
    PERFORM test.holds(n - before < 500, format('read %s entries', n - before)) FROM rows_read;
END $$;

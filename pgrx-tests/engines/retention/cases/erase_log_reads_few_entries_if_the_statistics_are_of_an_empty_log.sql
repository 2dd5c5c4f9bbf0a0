-- modules: none
-- ANALYZE ran before the first entry. Of 2,000 visits, 50 expire, and one of these has had another key.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, address text, made_on date DEFAULT current_date);
SELECT audit_tables();
SELECT create_retention_policy('visits', 'made_on', '90 days', 'null', '["address"]');
SELECT set_option('visits', 'erase_log', 'on');
ALTER TABLE public_audit.audit_log SET (autovacuum_enabled = off);
ANALYZE visits, public_audit.audit_log;
INSERT INTO visits SELECT n, 'address ' || n FROM generate_series(1, 2000) AS n;
UPDATE visits SET id = 0 WHERE id = 1;
UPDATE visits SET made_on = '2020-01-01' WHERE id <= 50;

BEGIN;
CREATE VIEW reads AS SELECT seq_tup_read + idx_tup_fetch AS rows FROM pg_stat_xact_user_tables WHERE relname = 'audit_log';
SELECT rows AS before FROM reads \gset
SELECT test.equal(treated, 50) FROM apply_retention_batch('visits', 'null_made_on', 100, now(), gen_random_uuid());
SELECT test.holds(rows - :before < 10000, format('%s rows read', rows - :before)) FROM reads;
COMMIT;
SELECT test.equal(count(*), 1950, 'entries with values') FROM public_audit.audit_log WHERE new_data ? 'address';

-- modules: tenancy
-- If only new indexes block requests, the upgrade builds them last. Every module has gained
-- triggers since each stored release, so this imitates a release that lacks just one index.
DROP INDEX tenancy.audit_logs_created_at_idx;
DELETE FROM community_state.module_object WHERE name = 'audit_logs_created_at_idx';
UPDATE community_state.module SET fingerprint = NULL;
\ir ../../support/late_locks.sql
BEGIN;
SELECT community_core.upgrade_modules();
SELECT test.holds(EXISTS (TABLE test.first_locks));
SELECT test.equal(string_agg(relation::regclass::text, ', '), NULL, 'no request waits while the modules change')
FROM test.first_locks JOIN test.relations ON oid = relation WHERE strength > 1;
SELECT test.holds(names ~ 'tenancy.audit_logs ', names) FROM test.late_locks;
COMMIT;
SELECT test.equal(count(*), 1) FROM pg_indexes WHERE (schemaname, indexname) = ('tenancy', 'audit_logs_created_at_idx');
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

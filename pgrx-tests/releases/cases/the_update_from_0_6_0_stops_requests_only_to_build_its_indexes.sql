-- release: 0.6.0
-- In these modules, only new indexes block requests, so the update builds them last. That does not
-- hold for founders, whose views 0.9.0 replaces, or for linkup, which gets a trigger.
SELECT test.short_or_long('tenancy', 'forum,second,spaces,tenancy') AS modules \gset
\ir ../../support/only_modules.sql
\ir ../../support/late_locks.sql
BEGIN;
ALTER EXTENSION community_core UPDATE;
SELECT test.holds(EXISTS (TABLE test.first_locks));
SELECT test.equal(string_agg(relation::regclass::text, ', '), NULL, 'no request waits while the modules change')
FROM test.first_locks JOIN test.relations ON oid = relation WHERE strength > 1;
SELECT test.holds(names ~ 'tenancy.audit_logs_seal', names) FROM test.late_locks;
COMMIT;
SELECT test.equal(count(*), 1) FROM pg_indexes
WHERE (schemaname, tablename) = ('tenancy', 'audit_logs_seal') AND indexdef ~ 'erasure IS NOT NULL';
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

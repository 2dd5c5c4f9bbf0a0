-- release: 0.6.0
\set modules tenancy
\ir ../../support/fewer_modules.sql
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

-- modules: none
-- With a lock on each log, some hundred tenants would fill the lock table.
SELECT format('CREATE SCHEMA tenant_%s CREATE TABLE posts (id integer PRIMARY KEY)', n) FROM generate_series(1, 3) AS n \gexec
SELECT community_core.audit_changes(format('tenant_%s.posts', n)) FROM generate_series(1, 3) AS n;
\connect
BEGIN;
SELECT test.equal(count(*), 3) FROM community_core.maintenance_tasks() AS task WHERE task ~ 'verify_audit';
SELECT test.equal(string_agg(relation::regclass::text, ', '), NULL) FROM pg_locks
WHERE pid = pg_backend_pid() AND relation::regclass::text ~ '^tenant_';
COMMIT;

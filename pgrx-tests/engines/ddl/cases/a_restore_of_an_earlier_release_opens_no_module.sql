-- modules: none
-- slow
SELECT $$
exec 2>&1
for release in $$ || test.short_or_long('0.2.0', '0.2.0 0.3.0') || $$; do
    d=$PGDATABASE-restored; createdb -T template0 "$d"
    psql -qX -d "$d" -c 'ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO pg_monitor; ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO pg_monitor'
    tar -xzOf "$TESTS/releases/$release.tar.gz" ./database.sql | sed -E "/^CREATE EXTENSION/s/ VERSION '[^']*'//" | psql -qX -o /dev/null -d "$d"
    psql -qXAt -d "$d" -c "
        SELECT name FROM (SELECT oid::regclass::text, relacl FROM pg_class UNION ALL SELECT oid::regproc::text, proacl FROM pg_proc) o (name, acl)
        WHERE acl::text ~ 'pg_monitor=' AND name ~ '^(auth|community_state|forum|founders|linkup|second|spaces|tenancy)(_private)?\.' ORDER BY 1"
    dropdb "$d"
done$$ AS restore \gset
\set opened `:restore`
SELECT test.equal(left(:'opened', 900), '');

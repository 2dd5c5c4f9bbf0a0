-- modules: none
\set defaults 'ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO anon, authenticated, service_role; ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO anon, authenticated; ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO anon'
SELECT community_core.install_module('founders', 'public');
GRANT UPDATE ON cohorts TO anon;
REVOKE INSERT ON social_feed_posts FROM authenticated;
CREATE VIEW test.grants AS
SELECT format('%s on %s to %s', g.privilege_type, o.name, g.grantee::regrole) AS line
FROM (SELECT oid::regclass::text, relnamespace, relacl FROM pg_class WHERE relkind IN ('r', 'v')
      UNION ALL SELECT format('%s.%s', c.oid::regclass, attname), relnamespace, attacl FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
      UNION ALL SELECT oid::regprocedure::text, pronamespace, proacl FROM pg_proc
      UNION ALL SELECT nspname, oid, nspacl FROM pg_namespace) AS o (name, namespace, acl), aclexplode(o.acl) g
WHERE o.namespace::regnamespace::text IN ('public', 'public_private', 'community_state') AND g.grantee <> current_user::regrole;
CREATE TABLE test.dumped AS TABLE test.grants;

\setenv DEFAULTS :defaults
\setenv COMPARE 'SELECT string_agg(line, $$, $$ ORDER BY line) FROM (SELECT $$opened $$ || line FROM (TABLE test.grants EXCEPT TABLE test.dumped) o UNION ALL SELECT $$lost $$ || line FROM (TABLE test.dumped EXCEPT TABLE test.grants) l) AS differences (line)'
\set restore 'exec 2>&1; f=$(mktemp); d=$PGDATABASE-restored; pg_dump -Fc -f "$f" && createdb -T template0 "$d" && psql -qX -d "$d" -c "$DEFAULTS" && for part in $PARTS; do pg_restore -e -j 2 $part -d "$d" "$f"; done; psql -qXAt -d "$d" -c "$COMPARE"; dropdb "$d"; rm "$f"'

\setenv PARTS --format=custom
\set differences `:restore`
SELECT test.equal(left(:'differences', 300), '', 'a whole restore');

-- The GRANTs of a restore by sections come before the triggers, so the module's own grants return.
\setenv PARTS '--section=pre-data --section=data --section=post-data'
\set differences `:restore`
SELECT test.equal(left(:'differences', 300), 'lost UPDATE on cohorts to anon, opened INSERT on social_feed_posts to authenticated', 'a restore by sections');

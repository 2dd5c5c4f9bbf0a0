-- Defines :restore. It runs the shell command in RESTORE, which restores the dump $f into the new database $d. Default
-- privileges favour the app roles there. It prints the objects whose grants differ, in the schemas that match SCHEMAS.
SELECT string_agg(format('ALTER DEFAULT PRIVILEGES GRANT %s TO anon, authenticated, service_role', what), '; ') AS defaults
FROM unnest('{ALL ON TABLES, ALL ON SEQUENCES, ALL ON FUNCTIONS, USAGE ON SCHEMAS}'::text[]) AS what \gset
\setenv DEFAULTS :defaults
\setenv SCHEMAS '^(?!pg_|information_schema$|community_core$|test$)'
SELECT $$
SELECT o.name, g.privilege_type, g.grantee::regrole
FROM (SELECT oid::regclass::text, relnamespace, relowner, relacl FROM pg_class
      UNION ALL SELECT format('%s.%s', c.oid::regclass, attname), relnamespace, relowner, attacl FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
      UNION ALL SELECT oid::regprocedure::text, pronamespace, proowner, coalesce(proacl, acldefault('f', proowner)) FROM pg_proc
      UNION ALL SELECT quote_ident(nspname), oid, nspowner, nspacl FROM pg_namespace) AS o (name, namespace, owner, acl), aclexplode(o.acl) g
WHERE o.namespace::regnamespace::text ~ :'schemas' AND g.grantee <> o.owner$$ AS grants \gset
\setenv GRANTS :grants
SELECT $$
exec 2>&1; f=$(mktemp); d=$PGDATABASE-restored
grants() { echo "$GRANTS" | psql -qXAt -v schemas="$SCHEMAS" "$@"; }
pg_dump -Fc -f "$f" && createdb -T template0 "$d" && psql -qX -d "$d" -c "$DEFAULTS" && eval "$RESTORE"
export LC_ALL=C
{ grants; grants -d "$d"; } | sort | uniq -u | cut -d '|' -f 1 | sort -u | head -n 20 | paste -s -d '|' | sed 's/|/, /g'
dropdb "$d"; rm "$f"$$ AS restore \gset

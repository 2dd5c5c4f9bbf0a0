-- The grants of the module in schema $1 that were revoked from objects that still exist.
-- install_module would restore them.
WITH place AS (
    SELECT oid, nspname, nspacl FROM pg_namespace WHERE nspname IN ($1, $1 || '_private')
), object (kind, relation, columns, acl) AS (
    SELECT 'schema grant', CASE nspname WHEN $1 THEN '' ELSE 'private' END, '', nspacl FROM place
    UNION ALL
    SELECT 'grant', c.relname::text, '', c.relacl FROM place p JOIN pg_class c ON c.relnamespace = p.oid
    UNION ALL
    SELECT 'grant', c.relname::text, format(' (%I)', a.attname), a.attacl
    FROM place p JOIN pg_class c ON c.relnamespace = p.oid JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0
    UNION ALL
    SELECT 'function grant', format('%s(%s)', f.proname, replace(pg_get_function_identity_arguments(f.oid), quote_ident($1) || '.', '')),
           '', coalesce(f.proacl, acldefault('f', f.proowner))
    FROM place p JOIN pg_proc f ON f.pronamespace = p.oid
)
SELECT format('%s on %s', name, CASE kind WHEN 'schema grant' THEN 'the schema' ELSE relation END)
FROM (SELECT kind, relation, name FROM community_state.module_object
      WHERE (schema, origin) = ($1, 'module')
        AND (kind, relation, coalesce(substring(name FROM ' \(.*\)'), '')) IN (SELECT kind, relation, columns FROM object)
      EXCEPT
      SELECT kind, relation, format('%s%s to %s', g.privilege_type, columns, coalesce(nullif(g.grantee, 0)::regrole::text, 'PUBLIC'))
      FROM object, aclexplode(acl) g) AS revoked
ORDER BY 1

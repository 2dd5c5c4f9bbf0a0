-- Returns phrases such as "anon can read phone", for the access of anon and authenticated to the
-- columns $2 of table $1. The names in $2 are quoted.
-- $3 and $4 are the columns that protect_columns guards in an INSERT and in an UPDATE.
SELECT format('%s can %s %s', r.rolname, way.verb, string_agg(DISTINCT quote_ident(a.attname), ', '))
FROM pg_class c
JOIN pg_attribute a ON a.attrelid = c.oid AND quote_ident(a.attname) = ANY ($2)
JOIN pg_roles r ON r.rolname IN ('anon', 'authenticated')
JOIN (VALUES ('read', 'SELECT', 'r', '{}'), ('write', 'INSERT', 'a', $3), ('write', 'UPDATE', 'w', $4))
    AS way (verb, privilege, command, guarded) ON a.attname::text <> ALL (way.guarded) AND (way.verb = 'read' OR a.attgenerated = '')
WHERE c.oid = $1 AND has_column_privilege(r.oid, c.oid, a.attnum, way.privilege)
  AND (NOT c.relrowsecurity OR EXISTS (
      SELECT FROM pg_policy p
      WHERE p.polrelid = c.oid AND p.polpermissive AND p.polcmd::text IN (way.command, '*') AND p.polroles && ARRAY[0::oid, r.oid]))
GROUP BY r.rolname, way.verb ORDER BY way.verb, r.rolname

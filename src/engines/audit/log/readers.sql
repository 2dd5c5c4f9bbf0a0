-- Lists the grantees that can read all of log $1, although row-level security restricts them or one
-- of their members on one of the audited tables $2. Skips the accepted roles $3.
-- For the log's owner, only forced row-level security counts, both on the table and on the log.
-- In $2, NULL (as which pgrx passes the OID 0) stands for a dropped table that had row-level security.
-- Unless $4 is NULL, only that role counts as a reader.
WITH log AS (SELECT * FROM pg_class WHERE oid = $1),
grantee (oid) AS (
    SELECT grantee FROM log, aclexplode(relacl) WHERE privilege_type = 'SELECT'
    UNION SELECT relowner FROM log
    UNION SELECT grantee FROM pg_attribute, aclexplode(attacl) WHERE attrelid = $1 AND NOT attisdropped AND privilege_type = 'SELECT'
    UNION SELECT member FROM pg_auth_members WHERE roleid = 'pg_read_all_data'::regrole)
SELECT quote_ident(g.name), min(r.oid::regrole::text), string_agg(DISTINCT table_id::regclass::text, ', '), array_agg(DISTINCT table_id),
       bool_or(g.oid = log.relowner)
FROM log, (SELECT oid, coalesce(rolname::text, 'public') FROM grantee LEFT JOIN pg_roles USING (oid)) g (oid, name), pg_roles r,
     unnest($2::oid[]) listed, coalesce(listed, 0) table_id LEFT JOIN pg_class t ON t.oid = table_id
WHERE r.oid = coalesce($4, r.oid) AND (t.relrowsecurity OR table_id = 0) AND g.name <> ALL ($3) AND r.rolname::text <> ALL ($3)
  AND (g.oid = 0 OR pg_has_role(r.oid, g.oid, 'USAGE')) AND r.rolname !~ '^pg_'
  AND has_any_column_privilege(r.oid, log.oid, 'SELECT') AND has_schema_privilege(r.oid, log.relnamespace, 'USAGE')
  AND NOT r.rolbypassrls AND NOT r.rolsuper
  AND CASE WHEN pg_has_role(r.oid, log.relowner, 'USAGE')
           THEN g.oid = log.relowner AND (table_id = 0 OR t.relforcerowsecurity) AND NOT (log.relrowsecurity AND log.relforcerowsecurity)
           ELSE NOT log.relrowsecurity END
  AND (table_id = 0 OR t.relforcerowsecurity OR NOT pg_has_role(r.oid, t.relowner, 'USAGE'))
  -- A policy USING (true) shows all rows, unless a restrictive one applies too.
  AND (SELECT bool_and(polpermissive) AND bool_or(pg_get_expr(polqual, polrelid) = 'true') FROM pg_policy
       WHERE polrelid = t.oid AND polcmd IN ('r', '*')
         AND EXISTS (SELECT FROM unnest(polroles) role WHERE role = 0 OR pg_has_role(r.oid, role, 'USAGE'))) IS NOT TRUE
GROUP BY g.name ORDER BY g.name

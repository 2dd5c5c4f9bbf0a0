-- Returns the SQL condition for the rows of table $1 in which role $2 can read column $3. No row or
-- NULL means that it can read none. The column need not exist yet.
-- $4: true if the role is about to get SELECT on the whole table.
WITH policy AS (
    SELECT p.polpermissive, '(' || pg_get_expr(p.polqual, p.polrelid) || ')' AS condition FROM pg_policy p
    WHERE p.polrelid = $1 AND p.polcmd IN ('r', '*')
      AND EXISTS (SELECT FROM unnest(p.polroles) AS role WHERE CASE role WHEN 0 THEN true ELSE pg_has_role($2::name, role, 'USAGE') END)
)
SELECT CASE WHEN c.relrowsecurity OR NOT has_any_column_privilege($2::name, c.oid, 'SELECT')
            THEN '(' || (SELECT string_agg(condition, ' OR ') FROM policy WHERE polpermissive) || ')'
                 || coalesce((SELECT string_agg(' AND ' || condition, '') FROM policy WHERE NOT polpermissive), '')
            ELSE 'true' END
FROM pg_class c LEFT JOIN pg_attribute a ON (a.attrelid, a.attname) = (c.oid, $3::name)
WHERE c.oid = $1 AND ($4 OR has_table_privilege($2::name, c.oid, 'SELECT') OR has_column_privilege($2::name, c.oid, a.attnum, 'SELECT'))

-- The tables $2 of schema $1 are about to get row-level security. Returns the CREATE POLICY
-- statements that let each role with a grant keep its access to all rows, and the text of a notice.
-- A table that already has row-level security gets no policy.
WITH access AS (
    SELECT c.oid, n.nspname, c.relname, lower(g.privilege_type) AS privilege,
           string_agg(DISTINCT CASE g.grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(g.grantee)) END, ', ') AS roles
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    CROSS JOIN LATERAL (SELECT c.relacl UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid) AS acl (items)
    CROSS JOIN LATERAL aclexplode(acl.items) AS g
    WHERE n.nspname IN ($1, $1 || '_private') AND c.relname = ANY ($2) AND NOT c.relrowsecurity
      AND g.privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE') AND g.grantee <> c.relowner
    GROUP BY c.oid, n.nspname, c.relname, g.privilege_type
)
SELECT ARRAY(SELECT format('CREATE POLICY %1$s_as_before ON %2$I.%3$I FOR %1$s TO %4$s %5$s (true)', a.privilege, a.nspname, a.relname, a.roles,
                           CASE a.privilege WHEN 'insert' THEN 'WITH CHECK' ELSE 'USING' END) FROM access a),
       format('row-level security applies from now on to the adopted tables of schema %I: %s', $1,
              string_agg(quote_ident(t.name) || coalesce(' (' || kept.effects || ')', ''), ', ' ORDER BY t.name))
FROM unnest($2) AS t (name)
LEFT JOIN LATERAL (SELECT string_agg(format('%s keeps %s', a.roles, upper(a.privilege)), '; ' ORDER BY a.privilege) AS effects
                   FROM access a WHERE a.relname = t.name) AS kept ON true
HAVING count(*) > 0

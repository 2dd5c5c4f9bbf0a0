-- Returns a row if a role would gain access to the rows of the adopted table $1 without its
-- row-level security: no policy such as select_as_before admits the role, and its grant is not among
-- $2, the grants to app roles that the table had before the adoption, as describe.sql prints them.
SELECT true FROM pg_class c,
    LATERAL (SELECT '', c.relacl
             UNION ALL SELECT format(' (%I)', attname), attacl FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped) AS acl (columns, items),
    aclexplode(acl.items) g
WHERE c.oid = to_regclass($1) AND g.grantee <> c.relowner AND g.privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
  AND format('%s%s to %s', g.privilege_type, acl.columns, coalesce(nullif(g.grantee, 0)::regrole::text, 'PUBLIC')) <> ALL ($2)
  AND NOT EXISTS (SELECT FROM pg_policy p WHERE p.polrelid = c.oid AND p.polname = lower(g.privilege_type) || '_as_before'
                                            AND p.polroles && ARRAY[0, g.grantee])
LIMIT 1

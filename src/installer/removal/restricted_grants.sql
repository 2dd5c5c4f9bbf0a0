-- Returns a row if a role would gain access to the rows of the adopted table $1 without its
-- row-level security: it has a privilege, but no policy such as select_as_before admits it.
SELECT true FROM pg_class c,
    LATERAL (SELECT c.relacl
             UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped) AS acl (items),
    aclexplode(acl.items) g,
    (VALUES ('SELECT', 'r'), ('INSERT', 'a'), ('UPDATE', 'w'), ('DELETE', 'd')) AS used (privilege, command)
WHERE c.oid = to_regclass($1) AND g.grantee <> c.relowner AND g.privilege_type = used.privilege
  AND NOT EXISTS (SELECT FROM pg_policy p
                  WHERE p.polrelid = c.oid AND p.polname = lower(used.privilege) || '_as_before'
                    AND p.polpermissive AND p.polcmd::text = used.command AND p.polroles && ARRAY[0, g.grantee])
LIMIT 1

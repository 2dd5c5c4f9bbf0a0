-- Returns the statements that take an object from the roles that default privileges favour there.
-- $1: its kind, as in defaclobjtype. $2: its oid. $3: the grants that stay. The objects of other owners are left alone.
WITH object (name, namespace, owner, acl) AS (
    SELECT 'TABLE ' || oid::regclass, relnamespace, relowner, relacl FROM pg_class WHERE $1 = 'r' AND oid = $2
    UNION ALL
    SELECT 'ROUTINE ' || oid::regprocedure, pronamespace, proowner, proacl FROM pg_proc WHERE $1 = 'f' AND oid = $2
    UNION ALL
    SELECT 'SCHEMA ' || oid::regnamespace, 0, nspowner, nspacl FROM pg_namespace WHERE $1 = 'n' AND oid = $2
), unwanted AS (
    SELECT o.name, g.grantee, r.role, string_agg(DISTINCT g.privilege_type, ', ') AS privileges
    FROM object o, aclexplode(o.acl) g,
         LATERAL (SELECT CASE g.grantee WHEN 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END) AS r (role)
    WHERE pg_get_userbyid(o.owner) = current_user AND g.grantee <> o.owner
      -- PUBLIC may call a new function in any database, so the dump has that REVOKE.
      AND NOT ($1 = 'f' AND g.grantee = 0)
      AND g.privilege_type || ' to ' || r.role <> ALL ($3)
      AND g.grantee IN (SELECT usual.grantee FROM pg_default_acl d, aclexplode(d.defaclacl) usual
                        WHERE d.defaclobjtype::text = $1 AND d.defaclnamespace IN (0, o.namespace))
    GROUP BY 1, 2, 3
)
SELECT statement FROM (
    SELECT 1, format('REVOKE %s ON %s FROM %s', privileges, name, role) FROM unwanted
    UNION ALL
    -- That also revokes the grants on columns, which no default privilege makes.
    SELECT 2, format('GRANT %s (%I) ON %s TO %s', g.privilege_type, a.attname, u.name, u.role)
    FROM unwanted u, pg_attribute a, aclexplode(a.attacl) g
    WHERE $1 = 'r' AND a.attrelid = $2 AND NOT a.attisdropped AND g.grantee = u.grantee
) AS steps (step, statement) ORDER BY step

-- Returns the statements that revoke the current role's default privileges on a new object. $1: its
-- kind, as in defaclobjtype. $2: its oid. An object with other grants than these is left alone: it
-- is not new, and CREATE OR REPLACE has kept its grants.
WITH object (name, namespace, owner, acl) AS (
    SELECT 'TABLE ' || oid::regclass, relnamespace, relowner, relacl FROM pg_class WHERE $1 IN ('r', 'S') AND oid = $2
    UNION ALL
    SELECT 'ROUTINE ' || oid::regprocedure, pronamespace, proowner, proacl FROM pg_proc WHERE $1 = 'f' AND oid = $2
    UNION ALL
    SELECT 'SCHEMA ' || oid::regnamespace, 0, nspowner, nspacl FROM pg_namespace WHERE $1 = 'n' AND oid = $2
), held AS (
    SELECT g.grantee, g.privilege_type FROM object o, aclexplode(o.acl) g
    -- PUBLIC may call a new function in any database, so the dump revokes that itself if necessary.
    WHERE g.grantee <> o.owner AND NOT ($1 = 'f' AND g.grantee = 0)
), given AS (
    SELECT g.grantee, g.privilege_type FROM object o, pg_default_acl d, aclexplode(d.defaclacl) g
    WHERE pg_get_userbyid(d.defaclrole) = current_user AND d.defaclobjtype::text = $1 AND d.defaclnamespace IN (0, o.namespace)
      AND g.grantee NOT IN (o.owner, d.defaclrole) AND NOT ($1 = 'f' AND g.grantee = 0)
)
SELECT DISTINCT format('REVOKE ALL ON %s FROM %s', o.name, CASE h.grantee WHEN 0 THEN 'PUBLIC' ELSE h.grantee::regrole::text END)
FROM object o, held h
WHERE pg_has_role(o.owner, 'USAGE') AND NOT EXISTS ((TABLE held EXCEPT TABLE given) UNION ALL (TABLE given EXCEPT TABLE held))

-- Returns the statements that let any owner of the database read community_state while it has no
-- module, and that revoke this access otherwise. Row-level security is disabled for that time,
-- because pg_dump refuses a table on which it applies, whatever the policies allow.
WITH place AS (
    SELECT n.oid, n.nspowner, n.nspacl, NOT EXISTS (SELECT FROM community_state.module) AS is_open
    FROM pg_namespace n WHERE n.nspname = 'community_state'
), relation AS (
    SELECT c.oid::regclass AS name, c.relkind, c.relrowsecurity, c.relacl, p.is_open
    FROM place p JOIN pg_depend d ON (d.refclassid, d.refobjid, d.classid) = ('pg_namespace'::regclass, p.oid, 'pg_class'::regclass)
    JOIN pg_class c ON c.oid = d.objid AND c.relowner = p.nspowner AND c.relkind IN ('r', 'S')
)
SELECT format('ALTER TABLE %s %s ROW LEVEL SECURITY', name, CASE WHEN is_open THEN 'DISABLE' ELSE 'ENABLE' END)
FROM relation WHERE relkind = 'r' AND relrowsecurity = is_open
UNION ALL
SELECT format(CASE WHEN is_open THEN 'GRANT %s TO pg_database_owner' ELSE 'REVOKE %s FROM pg_database_owner' END, privilege)
FROM (SELECT 'SELECT ON ' || name, relacl, is_open FROM relation
      UNION ALL SELECT 'USAGE ON SCHEMA community_state', nspacl, is_open FROM place) AS object (privilege, acl, is_open)
WHERE is_open <> EXISTS (SELECT FROM aclexplode(acl) WHERE grantee = 'pg_database_owner'::regrole)

-- Checks that community_state and the database have the same owner. While no module is installed,
-- the schema is open to pg_database_owner, and a database owner who is no superuser takes it over
-- automatically. That also counts as 'ok'.
SELECT n.nspname::text, CASE WHEN is_owned THEN 'ok' ELSE 'error' END, 1::numeric,
       CASE WHEN is_open AND is_owned THEN format('no module is installed, and the database belongs to %s', r.rolname)
            ELSE format('modules belong to %s, the database to %s', pg_get_userbyid(n.nspowner), r.rolname) END,
       CASE WHEN is_owned THEN NULL WHEN r.rolsuper THEN format('ALTER DATABASE %I OWNER TO %I', d.datname, pg_get_userbyid(n.nspowner))
            ELSE 'SELECT * FROM community_core.migrate_modules() -- as a superuser' END AS repair,
       'to give them one owner, as a superuser' AS purpose
FROM pg_namespace n, pg_database d JOIN pg_roles r ON r.oid = d.datdba,
     LATERAL (SELECT EXISTS (SELECT FROM pg_class c, aclexplode(n.nspacl) g WHERE (c.relnamespace, c.relname) = (n.oid, 'module')
                             AND NOT c.relrowsecurity AND g.grantee = 'pg_database_owner'::regrole)) AS registry (is_open),
     LATERAL (SELECT n.nspowner = d.datdba OR is_open AND NOT r.rolsuper) AS verdict (is_owned)
WHERE n.nspname = 'community_state' AND d.datname = current_database()

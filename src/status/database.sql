-- Checks that read PostgreSQL's catalog alone. Columns: check_name, object, level, value, unit, detail, hint.

SELECT 'extension', 'community_core', CASE WHEN e.extversion = l.version THEN 'ok' ELSE 'error' END, 1::numeric, 'version',
       format('extension %s, library %s', e.extversion, l.version),
       CASE WHEN e.extversion = l.version THEN NULL
            WHEN EXISTS (SELECT FROM pg_extension_update_paths('community_core') p WHERE (p.source, p.target) = (l.version, e.extversion)
                         AND p.path IS NOT NULL)
                THEN 'Reconnect: this session has the library from before ALTER EXTENSION UPDATE.'
            ELSE 'ALTER EXTENSION community_core UPDATE, then reconnect all sessions.' END
FROM pg_extension e, community_core.library_version() AS l (version) WHERE e.extname = 'community_core';

-- An owner who is no superuser inherits a registry without modules, which is open to pg_database_owner.
SELECT 'owner', n.nspname::text, CASE WHEN is_owned THEN 'ok' ELSE 'error' END, 1::numeric, 'schemas',
       CASE WHEN is_open AND is_owned THEN format('no module is installed, and the database belongs to %s', r.rolname)
            ELSE format('modules belong to %s, the database to %s', pg_get_userbyid(n.nspowner), r.rolname) END,
       CASE WHEN is_owned THEN NULL WHEN r.rolsuper THEN format('ALTER DATABASE %I OWNER TO %I', d.datname, pg_get_userbyid(n.nspowner))
            ELSE 'SELECT * FROM community_core.migrate_modules() -- as a superuser' END
FROM pg_namespace n, pg_database d JOIN pg_roles r ON r.oid = d.datdba,
     LATERAL (SELECT EXISTS (SELECT FROM pg_class c, aclexplode(n.nspacl) g WHERE (c.relnamespace, c.relname) = (n.oid, 'module')
                             AND NOT c.relrowsecurity AND g.grantee = 'pg_database_owner'::regrole)) AS registry (is_open),
     LATERAL (SELECT n.nspowner = d.datdba OR is_open AND NOT r.rolsuper) AS verdict (is_owned)
WHERE n.nspname = 'community_state' AND d.datname = current_database();

-- A publication needs a replica identity. Its column list must cover that identity, and its row filter must keep within it.
SELECT 'publication', p.pubname::text, 'error', count(*)::numeric, 'tables',
       'UPDATE and DELETE fail on ' || string_agg(c.oid::regclass::text, ', ' ORDER BY c.oid::regclass::text), min(fault.hint)
FROM pg_publication p CROSS JOIN LATERAL (SELECT DISTINCT relid FROM pg_get_publication_tables(p.pubname)) AS t JOIN pg_class c ON c.oid = t.relid
LEFT JOIN pg_publication_rel r ON (r.prpubid, r.prrelid) = (p.oid, c.oid)
LEFT JOIN pg_index i ON i.indrelid = c.oid AND CASE c.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident ELSE false END
CROSS JOIN LATERAL (SELECT (i.indkey::int2[])[0:i.indnkeyatts - 1]) AS identity (columns)
CROSS JOIN LATERAL (SELECT CASE
    WHEN c.relreplident <> 'f' AND i.indrelid IS NULL THEN format('ALTER TABLE %s REPLICA IDENTITY FULL, for each of them.', c.oid::regclass)
    WHEN r.prattrs IS NOT NULL AND (c.relreplident = 'f' OR NOT identity.columns <@ r.prattrs::int2[])
        THEN format('Publish all columns of %s, or give it a replica identity that the column list covers.', c.oid::regclass)
    WHEN NOT ARRAY(SELECT m[1]::int2 FROM regexp_matches(r.prqual::text, ':varattno (\d+)', 'g') AS m) <@ identity.columns AND c.relreplident <> 'f'
        THEN format('Filter the rows of %s by columns of its replica identity only.', c.oid::regclass)
    END) AS fault (hint)
WHERE (p.pubupdate OR p.pubdelete) AND c.relkind = 'r' AND fault.hint IS NOT NULL
GROUP BY p.pubname;

SELECT 'backup_role', m.rolname::text, 'warn', 1::numeric, 'roles', 'row security keeps rows from this role, so its pg_dump fails',
       format('ALTER ROLE %I BYPASSRLS', m.rolname)
FROM pg_roles m
WHERE NOT m.rolbypassrls AND NOT m.rolsuper AND m.rolname NOT LIKE 'pg\_%' AND pg_has_role(m.oid, 'pg_read_all_data', 'MEMBER')
  AND m.rolname NOT IN ('anon', 'authenticated') -- the check grant names these
  AND EXISTS (SELECT FROM pg_class WHERE relrowsecurity);

SELECT 'follow_ddl', off.name, 'warn', 1::numeric, 'settings', 'engines do not follow migrations', off.hint
FROM (SELECT evtname::text, format('ALTER EVENT TRIGGER %I ENABLE ALWAYS', evtname) FROM pg_event_trigger
      WHERE starts_with(evtname, 'community_core_') AND evtenabled IN ('D', 'R')
      UNION ALL
      SELECT name, format('SET %s = on', name) FROM unnest('{community_core.follow_ddl, event_triggers}'::text[]) name
      WHERE current_setting(name, true) = 'off') AS off (name, hint);

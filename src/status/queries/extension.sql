SELECT 'community_core', CASE WHEN e.extversion = l.version THEN 'ok' ELSE 'error' END, 1::numeric,
       format('extension %s, library %s', e.extversion, l.version),
       CASE WHEN NOT is_old_session THEN 'ALTER EXTENSION community_core UPDATE' END AS repair,
       'to update the extension, as a superuser' AS purpose,
       CASE WHEN is_old_session THEN 'Reconnect: this session has the library from before ALTER EXTENSION UPDATE.'
            WHEN NOT is_old_session THEN 'Then reconnect all sessions.' END AS advice
FROM pg_extension e, community_core.library_version() AS l (version),
     LATERAL (SELECT CASE WHEN e.extversion <> l.version THEN EXISTS (
         SELECT FROM pg_extension_update_paths('community_core') p
         WHERE (p.source, p.target) = (l.version, e.extversion) AND p.path IS NOT NULL) END) AS mismatch (is_old_session)
WHERE e.extname = 'community_core'

SELECT m.schema, CASE WHEN n.oid IS NULL THEN 'error' WHEN m.version <> l.version THEN 'warn' ELSE 'ok' END, 1::numeric,
       CASE WHEN n.oid IS NULL THEN format('schema %I does not exist', m.schema) ELSE format('%s %s', m.module, m.version) END,
       CASE WHEN n.oid IS NULL THEN NULL WHEN needs_update THEN 'ALTER EXTENSION community_core UPDATE'
            WHEN m.version <> l.version THEN 'SELECT * FROM community_core.migrate_modules()' END AS repair,
       'to update it' AS purpose,
       CASE WHEN n.oid IS NULL THEN 'Restore the schema, or give it its former name.'
            WHEN needs_update THEN 'Then reconnect all sessions.' END AS advice,
       CASE WHEN n.oid IS NULL THEN ARRAY['if the module is no longer needed',
                                          format('SELECT community_core.remove_module(%L, true)', m.schema)] END AS choices
FROM community_state.module m LEFT JOIN pg_namespace n ON n.nspname = m.schema, community_core.library_version() AS l (version),
     LATERAL (SELECT l.version <> extversion FROM pg_extension WHERE extname = 'community_core') AS extension (needs_update)
WHERE m.removed_at IS NULL ORDER BY m.schema

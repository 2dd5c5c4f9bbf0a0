-- The latest installation, migration and catch-up of each module.
-- $1: the check, which is 'migration', 'migration_start' or 'migration_end'.
WITH latest AS (
    SELECT DISTINCT ON (r.schema, r.kind) r.*, r.schema || ' ' || r.kind AS object,
           CASE WHEN r.error IS NULL THEN NULL
                WHEN r.kind = 'migration' THEN 'SELECT * FROM community_core.migrate_modules()'
                WHEN EXISTS (SELECT FROM community_state.catch_up c WHERE c.schema = r.schema) THEN 'CALL community_core.catch_up()' END AS hint
    FROM community_state.module_run r JOIN community_state.module m ON m.schema = r.schema AND m.removed_at IS NULL
    ORDER BY r.schema, r.kind, r.started_at DESC
)
SELECT object, CASE WHEN hint IS NULL THEN 'ok' ELSE 'error' END, rows::numeric,
       coalesce(error, format('version %s wrote %s rows', version, rows)), hint AS repair, 'remove the cause, and try again' AS purpose
FROM latest WHERE $1 = 'migration'
UNION ALL
SELECT object, 'ok', round(extract(epoch FROM started_at), 3), 'started at ' || started_at, NULL, NULL
FROM latest WHERE $1 = 'migration_start'
UNION ALL
SELECT object, 'ok', round(extract(epoch FROM finished_at), 3), 'ended at ' || finished_at, NULL, NULL
FROM latest WHERE $1 = 'migration_end' AND finished_at IS NOT NULL

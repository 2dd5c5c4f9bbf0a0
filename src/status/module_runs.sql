-- The latest installation, migration and catch-up of each module. Columns: check_name, object, level, value, unit, detail, hint.

WITH latest AS (
    SELECT DISTINCT ON (r.schema, r.kind) r.*, r.schema || ' ' || r.kind AS object,
           CASE WHEN r.error IS NULL THEN NULL
                WHEN r.kind = 'migration' THEN 'SELECT * FROM community_core.migrate_modules()'
                WHEN EXISTS (SELECT FROM community_state.catch_up c WHERE c.schema = r.schema) THEN 'CALL community_core.catch_up()' END AS hint
    FROM community_state.module_run r JOIN community_state.module m ON m.schema = r.schema AND m.removed_at IS NULL
    ORDER BY r.schema, r.kind, r.started_at DESC
)
SELECT 'migration', object, CASE WHEN hint IS NULL THEN 'ok' ELSE 'error' END, rows::numeric, 'rows',
       coalesce(error, format('version %s wrote %s rows', version, rows)), hint
FROM latest
UNION ALL
SELECT 'migration_start', object, 'ok', round(extract(epoch FROM started_at), 3), 'seconds', 'started at ' || started_at, NULL
FROM latest
UNION ALL
SELECT 'migration_end', object, 'ok', round(extract(epoch FROM finished_at), 3), 'seconds', 'ended at ' || finished_at, NULL
FROM latest WHERE finished_at IS NOT NULL;

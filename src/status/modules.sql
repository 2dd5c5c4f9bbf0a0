-- Checks that read the registry of modules. Columns: check_name, object, level, value, unit, detail, hint.

SELECT 'module', m.schema, CASE WHEN n.oid IS NULL THEN 'error' WHEN m.version <> l.version THEN 'warn' ELSE 'ok' END, 1::numeric, 'version',
       CASE WHEN n.oid IS NULL THEN format('schema %I does not exist', m.schema) ELSE format('%s %s', m.module, m.version) END,
       CASE WHEN n.oid IS NULL THEN format('SELECT community_core.remove_module(%L, true), or restore the schema.', m.schema)
            WHEN l.version <> (SELECT extversion FROM pg_extension WHERE extname = 'community_core')
                THEN 'ALTER EXTENSION community_core UPDATE, then reconnect all sessions.'
            WHEN m.version <> l.version THEN 'SELECT * FROM community_core.migrate_modules()' END
FROM community_state.module m LEFT JOIN pg_namespace n ON n.nspname = m.schema, community_core.library_version() AS l (version)
WHERE m.removed_at IS NULL ORDER BY m.schema;

-- Objects that are missing or off. A trigger that needs a missing table or column fails with every write.
WITH place AS (
    SELECT m.schema, m.module, n.oid FROM community_state.module m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private')
    WHERE m.removed_at IS NULL
), relation AS (
    SELECT p.schema, c.oid, c.relname::text AS name, c.relkind, c.relrowsecurity FROM place p JOIN pg_class c ON c.relnamespace = p.oid
    WHERE c.relkind IN ('r', 'p', 'v', 'm')
), wanted AS (
    SELECT o.schema, o.kind, o.relation, CASE o.kind WHEN 'function' THEN split_part(o.name, '(', 1) ELSE o.name END AS name
    FROM community_state.module_object o
    WHERE o.origin = 'module' AND o.schema IN (SELECT schema FROM place)
      AND o.kind IN ('table', 'view', 'column', 'trigger', 'policy', 'function', 'row security')
), missing AS (
    SELECT * FROM wanted WHERE strpos(relation, '.') = 0
    EXCEPT (
        SELECT schema, CASE WHEN relkind IN ('v', 'm') THEN 'view' ELSE 'table' END, name, '' FROM relation
        UNION ALL SELECT schema, 'row security', name, '' FROM relation WHERE relrowsecurity
        UNION ALL SELECT r.schema, 'column', r.name, a.attname::text FROM relation r JOIN pg_attribute a ON a.attrelid = r.oid
                  WHERE a.attnum > 0 AND NOT a.attisdropped
        UNION ALL SELECT r.schema, 'trigger', r.name, t.trigger_name::text FROM relation r JOIN @triggers@ t ON t.table_id = r.oid
                  WHERE t.is_enabled
        UNION ALL SELECT r.schema, 'policy', r.name, p.polname::text FROM relation r JOIN pg_policy p ON p.polrelid = r.oid
        UNION ALL SELECT p.schema, 'function', '', f.proname::text FROM place p JOIN pg_proc f ON f.pronamespace = p.oid)
    UNION ALL
    SELECT * FROM wanted w WHERE strpos(w.relation, '.') > 0
      AND NOT EXISTS (SELECT FROM @triggers@ t WHERE t.table_id = to_regclass(w.relation) AND t.trigger_name = w.name AND t.is_enabled)
)
SELECT 'rules', p.schema, CASE WHEN count(m.kind) = 0 THEN 'ok' ELSE 'error' END, count(m.kind)::numeric, 'objects',
       coalesce('missing or off: ' || string_agg(m.kind || coalesce(' ' || nullif(m.relation, ''), '') || coalesce(' ' || nullif(m.name, ''), ''), ', '
                                                 ORDER BY m.kind, m.relation, m.name), 'all are there'),
       CASE WHEN count(m.kind) > 0 THEN format('SELECT community_core.install_module(%L, %L)', p.module, p.schema) END,
       (SELECT array_agg(ARRAY[home, t.relation, t.name]) FROM missing t, unnest(ARRAY[t.schema, t.schema || '_private']) AS home
        WHERE (t.schema, t.kind) = (p.schema, 'trigger'))
FROM (SELECT DISTINCT schema, module FROM place) p LEFT JOIN missing m ON m.schema = p.schema
GROUP BY p.schema, p.module ORDER BY p.schema;

-- DROP EXTENSION … CASCADE leaves tables of the application's without their triggers. Side tables, and comments on counters, tell.
WITH counter AS (
    SELECT a.attrelid AS table_id, a.attname AS name,
           EXISTS (SELECT FROM @triggers@ t WHERE t.table_id = a.attrelid AND t.own_function IS NOT NULL) AS has_triggers
    FROM pg_description d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.objoid, d.objsubid)
    WHERE d.classoid = 'pg_class'::regclass AND d.description = 'Maintained by community_core.'
), stopped AS (
    -- LIKE copies the comment of a running counter to a table that is younger than the extension.
    SELECT * FROM counter WHERE table_id < (SELECT oid FROM pg_extension WHERE extname = 'community_core')
                             OR name NOT IN (SELECT name FROM counter WHERE has_triggers)
)
SELECT 'triggers_lost', c.oid::regclass::text, 'error', 1::numeric, 'tables', 'nothing is counted, logged or matched here since the extension was dropped',
       concat($$SELECT 'Call the function again that set the engine up, such as create_counter or create_average.'$$,
              (SELECT E'\n/* if nothing is to be counted here:' || string_agg(format(' COMMENT ON COLUMN %s.%I IS NULL;', c.oid::regclass, name), '') || ' */'
               FROM stopped WHERE table_id = c.oid))
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p')
  AND (c.oid IN (SELECT table_id FROM stopped)
       OR EXISTS (SELECT FROM pg_depend d JOIN pg_class side ON side.oid = d.objid AND side.relkind IN ('r', 'p') AND side.oid <> c.oid
                  WHERE d.refclassid = 'pg_class'::regclass AND d.refobjid = c.oid AND d.refobjsubid = 0
                    AND d.classid = 'pg_class'::regclass AND d.deptype = 'i'))
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE t.table_id = c.oid AND t.own_function IS NOT NULL)
  AND NOT EXISTS (SELECT FROM community_state.module m WHERE n.nspname IN (m.schema, m.schema || '_private'));

-- Objects of each module that are missing or disabled. Tables and columns are included, because a
-- trigger that needs a missing one fails at every write.
WITH place AS (
    SELECT m.schema, m.module, n.oid FROM community_state.module m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private')
    WHERE m.removed_at IS NULL
), relation AS (
    SELECT p.schema, c.oid, c.relname::text AS name, c.relkind, c.relrowsecurity FROM place p JOIN pg_class c ON c.relnamespace = p.oid
    WHERE c.relkind IN ('r', 'p', 'v', 'm')
), wanted AS (
    SELECT o.schema, o.kind, o.relation, CASE o.kind WHEN 'function' THEN split_part(o.name, '(', 1) ELSE o.name END AS name
    FROM community_state.module_object o
    WHERE o.origin = 'module' AND o.schema = ANY (ARRAY(SELECT DISTINCT schema FROM place))
      AND o.kind IN ('table', 'view', 'column', 'trigger', 'policy', 'function', 'row security')
), missing AS (
    SELECT * FROM wanted WHERE strpos(relation, '.') = 0
    EXCEPT (
        SELECT schema, CASE WHEN relkind IN ('v', 'm') THEN 'view' ELSE 'table' END, name, '' FROM relation
        UNION ALL SELECT schema, 'row security', name, '' FROM relation WHERE relrowsecurity
        UNION ALL SELECT r.schema, 'column', r.name, a.attname::text FROM relation r JOIN pg_attribute a ON a.attrelid = r.oid
                  WHERE a.attnum > 0 AND NOT a.attisdropped
        UNION ALL SELECT r.schema, 'trigger', r.name, t.trigger_name::text FROM relation r JOIN @triggers@ t ON t.table_id = r.oid
                  WHERE t.is_enabled AND NOT t.is_internal
        UNION ALL SELECT r.schema, 'policy', r.name, p.polname::text FROM relation r JOIN pg_policy p ON p.polrelid = r.oid
        UNION ALL SELECT p.schema, 'function', '', f.proname::text FROM place p JOIN pg_proc f ON f.pronamespace = p.oid)
    UNION ALL
    SELECT * FROM wanted w WHERE strpos(w.relation, '.') > 0
      AND NOT EXISTS (SELECT FROM @triggers@ t WHERE t.table_id = to_regclass(w.relation) AND t.trigger_name = w.name AND t.is_enabled)
)
SELECT p.schema, CASE WHEN count(m.kind) = 0 THEN 'ok' ELSE 'error' END, count(m.kind)::numeric,
       coalesce('missing or off: ' || string_agg(m.kind || coalesce(' ' || nullif(m.relation, ''), '') || coalesce(' ' || nullif(m.name, ''), ''), ', '
                                                 ORDER BY m.kind, m.relation, m.name), 'all are there'),
       CASE WHEN count(m.kind) > 0 THEN format('SELECT community_core.install_module(%L, %L)', p.module, p.schema) END AS repair,
       'undo any rename, and then restore them' AS purpose,
       (SELECT array_agg(ARRAY[home, t.relation, t.name]) FROM missing t, unnest(ARRAY[t.schema, t.schema || '_private']) AS home
        WHERE (t.schema, t.kind) = (p.schema, 'trigger')) AS triggers
FROM (SELECT DISTINCT schema, module FROM place) p LEFT JOIN missing m ON m.schema = p.schema
GROUP BY p.schema, p.module ORDER BY p.schema

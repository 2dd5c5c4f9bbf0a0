-- The work that an upgrade has left. Columns: check_name, object, level, value, unit, detail, hint.

SELECT 'catch_up', c.schema, 'warn', count(*)::numeric, 'steps',
       format('left by the upgrade at %s: %s', min(c.queued_at), string_agg(c.step, ' ' ORDER BY c.ordinal)), 'CALL community_core.catch_up()'
FROM community_state.catch_up c JOIN community_state.module m ON m.schema = c.schema AND m.removed_at IS NULL
GROUP BY c.schema ORDER BY c.schema;

-- An interrupted CREATE INDEX CONCURRENTLY leaves an invalid index behind.
SELECT 'index', format('%I.%I', n.nspname, o.name), 'warn', 1::numeric, 'indexes',
       format('the upgrade did not build this index, which makes requests on %I faster', o.relation),
       CASE WHEN i.indexrelid IS NOT NULL THEN format('DROP INDEX CONCURRENTLY %I.%I', n.nspname, o.name)
            ELSE format('CREATE INDEX CONCURRENTLY %I ON %I.%s', o.name, n.nspname, substring(o.definition FROM ' ON (?:ONLY )?(.*)$')) END
FROM community_state.module_object o
JOIN pg_namespace n ON n.nspname = o.schema || CASE WHEN o.is_private THEN '_private' ELSE '' END
LEFT JOIN (pg_class c JOIN pg_index i ON i.indexrelid = c.oid) ON (c.relnamespace, c.relname) = (n.oid, o.name::name)
WHERE o.origin = 'module' AND o.kind = 'useful index' AND i.indisvalid IS NOT TRUE
ORDER BY 2;

-- The result of modules(). The number of rows is the planner's estimate for all tables in the
-- module's schema, excluding the private schema.
SELECT m.module, m.schema, m.version, m.installed_at,
       (SELECT count(*) FROM community_state.module_object o
        WHERE o.schema = m.schema AND o.origin = 'module' AND o.kind = 'table'),
       coalesce(t.rows, 0)::bigint, m.parts
FROM community_state.module m
LEFT JOIN (SELECT n.nspname, sum(greatest(c.reltuples, 0)) AS rows
           FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
           WHERE c.relkind = 'r' GROUP BY n.nspname) t ON t.nspname = m.schema
WHERE m.removed_at IS NULL ORDER BY m.schema

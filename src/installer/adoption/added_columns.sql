-- The tables that a module created and to which the application has added columns, unless their
-- option module_access is on.
-- Columns: the schema, the table, and the quoted names of the added columns.
WITH created AS MATERIALIZED (
    SELECT schema, relation, array_agg(name) FILTER (WHERE kind = 'column' AND origin IN ('module', 'kept')) AS columns
    FROM community_state.module_object WHERE kind IN ('column', 'table', 'access')
    GROUP BY schema, relation
    HAVING bool_or(kind = 'table' AND origin = 'module' AND NOT is_private) AND NOT bool_or(origin = 'before' AND kind <> 'column')
)
SELECT t.schema, t.relation, array_agg(quote_ident(a.attname) ORDER BY a.attname)
FROM created t JOIN pg_namespace n ON n.nspname = t.schema::name
JOIN pg_class c ON (c.relnamespace, c.relname) = (n.oid, t.relation::name)
JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
WHERE a.attname::text <> ALL (coalesce(t.columns, '{}'))
GROUP BY t.schema, t.relation ORDER BY t.schema, t.relation

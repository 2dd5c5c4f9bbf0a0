-- The tables that a module created and to which the application has added columns, unless their
-- option module_access is on.
-- Columns: the schema, the table, and the quoted names of the added columns.
WITH created AS (
    SELECT schema, relation FROM community_state.module_object WHERE origin = 'module' AND kind = 'table' AND NOT is_private
    EXCEPT
    SELECT schema, relation FROM community_state.module_object WHERE origin = 'before' AND kind IN ('table', 'access')
), added AS (
    SELECT t.schema, t.relation, a.attname::text AS name
    FROM created t JOIN pg_namespace n ON n.nspname = t.schema::name
    JOIN pg_class c ON (c.relnamespace, c.relname) = (n.oid, t.relation::name)
    JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
    EXCEPT
    SELECT schema, relation, name FROM community_state.module_object WHERE origin IN ('module', 'kept') AND kind = 'column'
)
SELECT schema, relation, array_agg(quote_ident(name) ORDER BY name) FROM added GROUP BY schema, relation ORDER BY schema, relation

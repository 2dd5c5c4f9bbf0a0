-- Stores every row of every schema, and defines pg_temp.changed_cells(), which lists what has changed since.

-- A row is identified by its primary key, or by all its values if the table has none. A table that
-- moves between a module's schema and its private schema keeps its name.
CREATE FUNCTION pg_temp.all_rows() RETURNS TABLE (relation text, key jsonb, cells jsonb) LANGUAGE plpgsql AS $$
DECLARE
    statement text;
BEGIN
    FOR statement IN
        SELECT format('SELECT %L, %s, to_jsonb(t.*) FROM ONLY %s AS t', regexp_replace(n.nspname, '_private$', '') || '.' || c.relname,
                      coalesce((SELECT format('jsonb_build_array(%s)', string_agg('t.' || quote_ident(a.attname), ', ' ORDER BY a.attname))
                                FROM pg_constraint k JOIN pg_attribute a ON a.attrelid = k.conrelid AND a.attnum = ANY (k.conkey)
                                WHERE k.conrelid = c.oid AND k.contype = 'p' HAVING count(*) > 0), 'to_jsonb(t.*)'),
                      c.oid::regclass)
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind = 'r' AND n.nspname !~ '^(pg_|information_schema$)'
    LOOP
        RETURN QUERY EXECUTE statement;
    END LOOP;
END
$$;

CREATE TEMP TABLE stored_rows AS SELECT * FROM pg_temp.all_rows();

-- Returns lines such as "tenancy.customers.name", "tenancy.customers added" and "tenancy.customers
-- deleted". A new column is no change, because it had no stored values.
CREATE FUNCTION pg_temp.changed_cells() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT DISTINCT relation || change
    FROM pg_temp.stored_rows old FULL JOIN pg_temp.all_rows() new USING (relation, key), LATERAL (
        SELECT ' added' WHERE old.cells IS NULL
        UNION ALL SELECT ' deleted' WHERE new.cells IS NULL
        UNION ALL SELECT '.' || cell.key FROM jsonb_each(old.cells) AS cell
                  WHERE old.cells <> new.cells AND cell.value IS DISTINCT FROM new.cells -> cell.key) AS changes (change)
    ORDER BY 1
$$;

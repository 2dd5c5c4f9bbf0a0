-- Gives each benchmark's view <name>_source the option security_invoker, so that a grant on it does
-- not bypass the row-level security of the application's tables. If the source reads a view, this
-- also wraps its consent in coalesce(), for the reason that create_source() in views.rs gives.
DO $$
DECLARE
    source regclass;
    is_invoker boolean;
    may_replace boolean;
    query text;
    wrapped text;
BEGIN
    FOR source, may_replace, is_invoker IN
        SELECT c.oid, has_schema_privilege(c.relnamespace, 'CREATE'),
               (SELECT option_value::boolean FROM pg_options_to_table(c.reloptions) WHERE option_name = 'security_invoker')
        FROM pg_class c
        WHERE c.relkind = 'v' AND c.relname ~ '_source$' AND pg_get_userbyid(c.relowner) = current_user
          AND ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid) @> '{subject,value,bucket,observed_at,dimensions}'
        ORDER BY 1
    LOOP
        query := pg_get_viewdef(source);
        wrapped := regexp_replace(query, '\(((source\.)?consent_of_benchmark_table) OR ', '(COALESCE(\1, false) OR ');
        IF may_replace AND wrapped <> query AND query ~ 'OFFSET 0\) computed\)+ source' THEN
            EXECUTE format('CREATE OR REPLACE VIEW %s WITH (security_invoker) AS %s', source, wrapped);
        ELSIF is_invoker IS NOT TRUE THEN
            EXECUTE format('ALTER VIEW %s SET (security_invoker)', source);
        END IF;
    END LOOP;
END
$$;

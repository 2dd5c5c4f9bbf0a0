-- Adds tables to the publication supabase_realtime, from which Supabase sends changes to
-- subscribers. Databases without that publication are left alone.

CREATE FUNCTION publish_realtime(VARIADIC tables regclass[]) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    missing CONSTANT text := (
        SELECT string_agg(t::text, ', ') FROM unnest(tables) AS t
        WHERE EXISTS (SELECT FROM pg_publication WHERE pubname = 'supabase_realtime')
          AND NOT EXISTS (SELECT FROM pg_publication_tables p WHERE p.pubname = 'supabase_realtime'
                          AND format('%I.%I', p.schemaname, p.tablename) = t::text));
BEGIN
    IF missing IS NULL THEN
        RETURN 0;
    END IF;
    EXECUTE format('ALTER PUBLICATION supabase_realtime ADD TABLE %s', missing);
    RETURN cardinality(string_to_array(missing, ', '));
EXCEPTION WHEN insufficient_privilege THEN
    RAISE WARNING 'publication supabase_realtime does not carry %: %', missing, SQLERRM
        USING HINT = format('As the owner of the publication: ALTER PUBLICATION supabase_realtime ADD TABLE %s', missing);
    RETURN 0;
END;
$$;

COMMENT ON FUNCTION publish_realtime(regclass[]) IS
$$Adds tables to the publication `supabase_realtime`, if it exists.

If the caller lacks the necessary privileges, it raises a warning.

Arguments:
- tables: Tables owned by the caller.

Returns: The number of tables that were added.

Errors: None.

Example:
SELECT community_core.publish_realtime('posts', 'replies');
$$;

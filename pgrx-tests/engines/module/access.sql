-- The policies, grants and definer functions through which app roles reach the tables of a schema, read from the catalogue.
CREATE FUNCTION test.access(place regnamespace) RETURNS TABLE (relation name, way text) LANGUAGE sql AS $$
    SELECT c.relname, role || ' ' || way.name
    FROM pg_class c, unnest('{anon,authenticated}'::name[]) AS role, LATERAL (
        SELECT 'policy ' || p.polname FROM pg_policy p
        WHERE p.polrelid = c.oid AND p.polpermissive AND p.polroles && ARRAY[0, role::text::regrole]::oid[]
        UNION ALL
        SELECT 'DELETE' WHERE has_table_privilege(role, c.oid, 'DELETE')
        UNION ALL
        SELECT privilege || ' ' || a.attname FROM pg_attribute a, unnest('{SELECT,INSERT,UPDATE}'::text[]) AS privilege
        WHERE a.attrelid = c.oid AND a.attname LIKE 'own\_%' AND has_column_privilege(role, c.oid, a.attnum, privilege)
        UNION ALL
        SELECT 'function ' || f.proname FROM pg_depend d JOIN pg_proc f ON (d.classid, d.objid) = (f.tableoid, f.oid)
        WHERE (d.refclassid, d.refobjid) = ('pg_type'::regclass, c.reltype) AND f.prosecdef
          AND c.reltype = ANY (f.prorettype || f.proallargtypes[f.pronargs + 1:]) AND has_function_privilege(role, f.oid, 'EXECUTE')
    ) AS way (name)
    WHERE c.relnamespace = place AND c.relkind = 'r'
$$;

-- Gives each table of a module three columns. Returns the tables.
CREATE FUNCTION test.add_own_columns(place text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    relation text;
BEGIN
    FOR relation IN SELECT format('%I.%I', place, tablename) FROM pg_policies WHERE schemaname = place AND policyname ~ '_all_service_role$' LOOP
        EXECUTE format('ALTER TABLE %s ADD own_private text, ADD own_server text, ADD own_public text', relation);
        RETURN NEXT relation;
    END LOOP;
END $$;

-- Turns these tables of a module into the application's, with a private and a server-only column.
CREATE PROCEDURE test.disown(place text, relations text[]) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.remove_module(place);
    DELETE FROM community_state.module m WHERE m.schema = place;
    EXECUTE format('REVOKE ALL ON %1$s FROM anon, authenticated;
                    GRANT SELECT (own_server, own_public), UPDATE (own_public) ON %1$s TO authenticated', array_to_string(relations, ', '));
END $$;

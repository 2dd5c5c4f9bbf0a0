-- Prints the routines of :schema that SQL can call, as a JSON array. Trigger functions, steps of aggregates and stubs are left out.
SELECT coalesce(json_agg(routine ORDER BY name COLLATE "C", signature COLLATE "C"), '[]') FROM (
    SELECT p.proname::text AS name,
           format('%s%s(%s)', CASE p.prokind WHEN 'p' THEN 'CALL ' WHEN 'a' THEN 'aggregate ' END, p.proname,
                  pg_get_function_arguments(p.oid)) AS signature,
           pg_get_function_result(p.oid) AS result,
           coalesce(obj_description(p.oid, 'pg_proc'), '') AS comment,
           (SELECT coalesce(json_agg(json_build_array(coalesce(nullif(a.name, ''), '$' || a.place), format_type(a.type, NULL),
                                                      pg_get_function_arg_default(p.oid, a.place::int))
                                     ORDER BY a.place), '[]')
            FROM unnest(coalesce(p.proallargtypes, p.proargtypes::oid[]), p.proargnames, p.proargmodes)
                 WITH ORDINALITY AS a (type, name, mode, place)
            WHERE coalesce(a.mode, 'i') IN ('i', 'b', 'v')) AS arguments,
           concat_ws('; ', CASE p.provolatile WHEN 'i' THEN 'Immutable' WHEN 's' THEN 'Stable' ELSE 'Volatile' END,
                     CASE WHEN p.proisstrict THEN 'strict' END,
                     CASE p.proparallel WHEN 's' THEN 'parallel safe' END,
                     CASE WHEN p.prosecdef THEN 'runs with the rights of its owner' END) AS properties,
           (SELECT string_agg(CASE g.grantee WHEN 0 THEN 'everybody' ELSE format('`%s`', g.grantee::regrole) END, ', '
                              ORDER BY g.grantee::regrole::text COLLATE "C")
            FROM aclexplode(coalesce(p.proacl, acldefault('f', p.proowner))) g
            WHERE g.privilege_type = 'EXECUTE' AND g.grantee <> p.proowner
              AND g.grantee::regrole::text <> 'pg_database_owner') AS callers
    FROM pg_proc p
    WHERE p.pronamespace = :'schema'::regnamespace
      AND coalesce(obj_description(p.oid, 'pg_proc'), '') NOT LIKE 'Removed.%'
      AND NOT (p.proargtypes::oid[] || p.prorettype) && '{internal,cstring,trigger,event_trigger}'::regtype[]::oid[]
) AS routine;

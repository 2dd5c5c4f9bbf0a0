-- Grants to app roles that the module did not make, and that row-level security does not limit.
SELECT found.schema, 'warn', count(*)::numeric,
       'these get around the module''s rules: ' || left(string_agg(found.what || ' TO ' || found.role, ', ' ORDER BY found.what, found.role), 1000),
       min(format('REVOKE %s FROM %s', found.what, found.role)) AS repair,
       'to revoke the first of them' AS purpose,
       -- For an adopted table without module_access, module_object lists the grants that turning
       -- the option on would make. Offer that if it covers a reported grant on a function.
       (SELECT array_agg(choice.part ORDER BY o.relation, choice.place)
        FROM community_state.module_object o, format('%I.%I', o.schema, o.relation) AS closed (name),
             unnest(ARRAY[format('if app roles may use all columns and functions of the closed table %s', closed.name),
                          format('SELECT community_core.set_option(%L, ''module_access'', ''on'')', closed.name)])
                 WITH ORDINALITY AS choice (part, place)
        WHERE (o.schema, o.origin, o.kind) = (found.schema, 'before', 'access') AND o.name IN ('withheld', 'off', 'trusted')
          AND EXISTS (SELECT FROM unnest(array_agg(found.fact)) AS reported (fact)
                      WHERE strpos(o.definition, 'function grant ' || reported.fact) > 0)) AS choices
FROM (
    WITH place AS (
        SELECT m.schema, n.oid, n.nspname, n.nspowner, n.nspacl
        FROM community_state.module m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private') WHERE m.removed_at IS NULL
    ), app_role (oid, role, bypasses) AS (
        SELECT oid, rolname::text, rolbypassrls FROM pg_roles WHERE rolname IN ('anon', 'authenticated', 'service_role')
        UNION ALL SELECT 0, 'PUBLIC', false
    ), granted (schema, object, what, privilege, role) AS MATERIALIZED (
        SELECT p.schema, c.relname::text, format('%s%s ON %s', g.privilege_type, s.columns, c.oid::regclass), g.privilege_type, a.role
        FROM place p JOIN pg_class c ON c.relnamespace = p.oid,
             LATERAL (SELECT '', c.relacl
                      UNION ALL
                      SELECT format(' (%I)', attname), attacl FROM pg_attribute WHERE attrelid = c.oid AND attacl IS NOT NULL AND NOT attisdropped
             ) AS s (columns, acl),
             aclexplode(s.acl) g JOIN app_role a ON a.oid = g.grantee
        WHERE CASE c.relkind WHEN 'v' THEN coalesce(c.reloptions::text, '') !~ 'security_invoker=(true|on)'
                             ELSE g.privilege_type IN ('TRUNCATE', 'TRIGGER') OR NOT c.relrowsecurity OR a.bypasses END
        UNION ALL
        SELECT p.schema, s.signature, format('EXECUTE ON FUNCTION %I.%s', p.nspname, s.signature), g.privilege_type, a.role
        FROM place p JOIN pg_proc f ON f.pronamespace = p.oid AND f.prosecdef AND f.prorettype <> 'trigger'::regtype,
             format('%s(%s)', f.proname, replace(pg_get_function_identity_arguments(f.oid), quote_ident(p.schema) || '.', '')) AS s (signature),
             aclexplode(f.proacl) g JOIN app_role a ON a.oid = g.grantee
    )
    SELECT g.schema, g.what, g.role, added.object || ' ' || added.name AS fact
    FROM (SELECT schema, object, privilege || ' to ' || role AS name FROM granted
          EXCEPT
          SELECT schema, relation, name FROM community_state.module_object WHERE origin = 'module' AND kind IN ('grant', 'function grant')) AS added
    JOIN granted g ON (g.schema, g.object, g.privilege || ' to ' || g.role) = (added.schema, added.object, added.name)
    WHERE (added.schema, added.object) IN (
              SELECT schema, relation || name FROM community_state.module_object WHERE origin = 'module' AND kind IN ('table', 'view', 'function'))
    UNION ALL
    SELECT p.schema, format('%s ON SCHEMA %I', g.privilege_type, p.nspname), a.role, NULL
    FROM place p, aclexplode(p.nspacl) g JOIN app_role a ON a.oid = g.grantee WHERE p.nspname <> p.schema
    UNION ALL
    -- Membership in the schema's owner, pg_read_all_data or pg_write_all_data gives access to every
    -- view and private schema.
    SELECT p.schema, m.roleid::regrole::text, a.role, NULL
    FROM place p, pg_auth_members m JOIN app_role a ON a.oid = m.member
    WHERE p.nspname = p.schema AND m.roleid IN (p.nspowner, 'pg_read_all_data'::regrole, 'pg_write_all_data'::regrole)
) AS found
GROUP BY found.schema

-- Describes a schema as text, with one row per object, so that two schemas can be compared.
-- $1: the oids of the schema and, if there is one, of its private schema. search_path must contain
-- only these, so that their objects are printed without a schema.
-- $2: the names of the wanted relations and functions, or NULL for all.
WITH app_role AS (
    SELECT oid, rolname FROM pg_roles WHERE rolname IN ('anon', 'authenticated', 'service_role')
    UNION ALL SELECT 0::oid, 'PUBLIC'
), member AS (
    -- Find the schema's objects through the index of pg_depend. A filter on relnamespace or
    -- pronamespace would scan a whole catalog, which is slow if many schemas have a module.
    SELECT classid, objid FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass AND refobjid = ANY ($1)
), relation AS (
    SELECT c.oid, c.relname, c.relkind, c.relrowsecurity, c.relreplident, c.relacl, c.relowner,
           c.relnamespace, c.relpersistence, c.relforcerowsecurity
    FROM member m JOIN pg_class c ON c.oid = m.objid
    WHERE m.classid = 'pg_class'::regclass AND c.relnamespace = ANY ($1) AND c.relkind IN ('r', 'p', 'v', 'm')
      AND ($2 IS NULL OR c.relname = ANY ($2::name[]))
      AND NOT EXISTS (SELECT FROM pg_depend d WHERE d.classid = 'pg_class'::regclass
                      AND d.objid = c.oid AND d.deptype = 'e')
), registrar AS (
    -- A module's objects should belong to the owner of community_state.module.
    SELECT relowner AS registrar FROM pg_class WHERE oid = to_regclass('community_state.module')
), attribute AS (
    SELECT r.relname, r.relnamespace, r.oid, a.attnum, a.attname, a.atttypid, a.atttypmod, a.attnotnull,
           a.attgenerated, a.attidentity, a.attacl, d.adbin, d.adrelid
    FROM relation r
    JOIN pg_attribute a ON a.attrelid = r.oid AND a.attnum > 0 AND NOT a.attisdropped
    LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
    WHERE r.relkind IN ('r', 'p')
), routine AS (
    SELECT p.*, p.proname || '(' || pg_get_function_identity_arguments(p.oid) || ')' AS signature
    FROM member m JOIN pg_proc p ON p.oid = m.objid
    WHERE m.classid = 'pg_proc'::regclass AND p.pronamespace = ANY ($1) AND p.prokind <> 'a'
      AND ($2 IS NULL OR p.proname = ANY ($2::name[]) OR p.prorettype = 'trigger'::regtype)
      AND NOT EXISTS (SELECT FROM pg_depend d WHERE d.classid = 'pg_proc'::regclass
                      AND d.objid = p.oid AND d.deptype = 'e')
), hung AS (
    SELECT t.oid FROM relation r JOIN @triggers@ t ON t.table_id = r.oid
    UNION
    -- Include triggers on outside tables, such as auth.users, that call a function of this schema.
    -- Without OFFSET, stale statistics make the planner read the dependencies of all triggers for
    -- each function.
    SELECT d.objid FROM routine p,
         LATERAL (SELECT classid, objid FROM pg_depend WHERE refclassid = 'pg_proc'::regclass AND refobjid = p.oid OFFSET 0) AS d
    WHERE d.classid = 'pg_trigger'::regclass
      AND ($2 IS NULL OR (SELECT table_id::regclass::text FROM @triggers@ t WHERE oid = d.objid) = ANY ($2))
), fact (rank, namespace, kind, relation, name, definition) AS (
    SELECT 1, t.typnamespace, 'enum type', '', t.typname::text,
           (SELECT string_agg(quote_literal(e.enumlabel), ', ' ORDER BY e.enumsortorder)
            FROM pg_enum e WHERE e.enumtypid = t.oid)
    FROM member m JOIN pg_type t ON t.oid = m.objid
    WHERE m.classid = 'pg_type'::regclass AND t.typnamespace = ANY ($1) AND t.typtype = 'e'
    UNION ALL
    SELECT 2, relnamespace, 'table', relname::text, '', concat_ws(', ', CASE relkind WHEN 'r' THEN 'ordinary' ELSE 'partitioned' END,
           CASE relpersistence WHEN 'u' THEN 'unlogged' END,
           CASE WHEN relforcerowsecurity THEN 'row security forced' END,
           CASE WHEN relowner <> registrar THEN 'owned by another' END)
    FROM relation, registrar WHERE relkind IN ('r', 'p')
    UNION ALL
    SELECT 3, relnamespace, 'column', relname::text, attname::text, format_type(atttypid, atttypmod) FROM attribute
    UNION ALL
    SELECT 4, relnamespace, 'default', relname::text, attname::text,
           CASE WHEN attgenerated = 's' THEN 'stored ' WHEN attidentity <> '' THEN 'identity ' ELSE '' END
           || coalesce(pg_get_expr(adbin, adrelid, true), '')
    FROM attribute WHERE (adbin IS NOT NULL OR attidentity <> '')
      -- Exclude the defaults that mirror a benchmark's parameters, which the application may
      -- change.
      AND NOT (relname LIKE '%\_benchmark' AND attname IN ('dimensions', 'category', 'k', 'step', 'band', 'is_watched'))
    UNION ALL
    SELECT 5, relnamespace, 'not null', relname::text, attname::text, '' FROM attribute WHERE attnotnull
    UNION ALL
    SELECT 6, relnamespace, 'constraint', r.relname::text, c.conname::text, pg_get_constraintdef(c.oid, true)
           || CASE WHEN EXISTS (SELECT FROM @triggers@ t WHERE t.constraint_id = c.oid
                                AND t.state = 'disabled') THEN ' (not enforced)' ELSE '' END
    FROM relation r JOIN pg_constraint c ON c.conrelid = r.oid
    WHERE c.contype IN ('c', 'f', 'p', 'u', 'x')
    UNION ALL
    -- An adopted table may be partitioned, and its indexes are then printed with ON ONLY.
    SELECT 7, r.relnamespace, 'index', r.relname::text, ic.relname::text,
           replace(pg_get_indexdef(i.indexrelid, 0, true), ' ON ONLY ', ' ON ')
           || CASE WHEN i.indisvalid THEN '' ELSE ' (invalid)' END
    FROM relation r JOIN pg_index i ON i.indrelid = r.oid JOIN pg_class ic ON ic.oid = i.indexrelid
    WHERE NOT EXISTS (SELECT FROM pg_constraint c WHERE c.conindid = i.indexrelid
                      AND c.conrelid = i.indrelid AND c.contype IN ('p', 'u', 'x'))
      -- Exclude the indexes on the owners of an audit log's seals. They have two forms, and
      -- replacing one by the other would block the log's writers. See `owner_indexes.rs`.
      AND NOT (r.relname LIKE '%\_seal' AND coalesce(pg_get_expr(i.indexprs, i.indrelid), '') ~ 'personal.*person')
    UNION ALL
    SELECT 8, p.pronamespace, 'function', '', p.signature, concat_ws(' ', pg_get_function_result(p.oid), l.lanname,
           p.provolatile, p.proparallel, CASE WHEN p.prosecdef THEN 'definer' END,
           CASE WHEN p.proisstrict THEN 'strict' END,
           CASE WHEN p.proowner <> registrar THEN 'owned by another' END, array_to_string(p.proconfig, ' '),
           coalesce(pg_get_function_sqlbody(p.oid), p.prosrc))
    FROM registrar, routine p JOIN pg_language l ON l.oid = p.prolang
    UNION ALL
    SELECT 9, relnamespace, 'view', relname::text, '', concat_ws(' ',
           -- The benchmark engine sets the options of its source itself. A difference in them would
           -- make an upgrade repeat the create call, and reset the arguments that the owner chose.
           (SELECT array_to_string(c.reloptions, ' ') FROM pg_class c WHERE c.oid = relation.oid AND c.relname !~ '_source$'),
           CASE WHEN relowner <> registrar THEN 'owned by another' END,
           pg_get_viewdef(oid, true))
    FROM relation, registrar WHERE relkind IN ('v', 'm')
    UNION ALL
    SELECT 10, relnamespace, 'trigger', CASE WHEN c.relnamespace = ANY ($1) THEN c.relname::text
                               ELSE t.table_id::regclass::text END,
           t.trigger_name::text,
           substring(pg_get_triggerdef(t.oid, true) FROM ' (?:BEFORE|AFTER|INSTEAD OF) .*$')
    FROM hung JOIN @triggers@ t USING (oid) JOIN pg_class c ON c.oid = t.table_id
    WHERE NOT t.is_internal
    UNION ALL
    SELECT 11, relnamespace, 'trigger state', CASE WHEN c.relnamespace = ANY ($1) THEN c.relname::text
                                     ELSE t.table_id::regclass::text END,
           t.trigger_name::text, t.state
    FROM hung JOIN @triggers@ t USING (oid) JOIN pg_class c ON c.oid = t.table_id
    WHERE NOT t.is_internal
    UNION ALL
    SELECT 12, relnamespace, 'row security', relname::text, '', 'enabled' FROM relation WHERE relrowsecurity
    UNION ALL
    SELECT 13, relnamespace, 'policy', r.relname::text, p.polname::text, concat_ws(' ',
           CASE WHEN p.polpermissive THEN 'permissive' ELSE 'restrictive' END,
           CASE p.polcmd WHEN 'r' THEN 'select' WHEN 'a' THEN 'insert' WHEN 'w' THEN 'update'
                         WHEN 'd' THEN 'delete' ELSE 'all' END, 'to',
           (SELECT string_agg(name, ', ' ORDER BY name)
            FROM (SELECT coalesce(a.rolname, role::regrole::text)
                  FROM unnest(p.polroles) role LEFT JOIN app_role a ON a.oid = role) named (name)),
           'using (' || pg_get_expr(p.polqual, p.polrelid, true) || ')',
           'with check (' || pg_get_expr(p.polwithcheck, p.polrelid, true) || ')')
    FROM relation r JOIN pg_policy p ON p.polrelid = r.oid
    UNION ALL
    SELECT 14, relnamespace, 'replica identity', relname::text, '', 'full' FROM relation WHERE relreplident = 'f'
    UNION ALL
    -- A rewrite rule can discard or redirect the writes to a table.
    SELECT 15, relnamespace, 'rule', r.relname::text, w.rulename::text, pg_get_ruledef(w.oid, true)
    FROM relation r JOIN pg_rewrite w ON w.ev_class = r.oid
    WHERE r.relkind IN ('r', 'p')
    UNION ALL
    SELECT 15, n.oid, 'schema grant', CASE WHEN n.oid = $1[1] THEN '' ELSE 'private' END, privilege_type || ' to ' || a.rolname, ''
    FROM pg_namespace n, aclexplode(n.nspacl) g JOIN app_role a ON a.oid = g.grantee
    WHERE n.oid = ANY ($1)
    UNION ALL
    SELECT 15, relnamespace, 'grant', r.relname::text, g.privilege_type || grant_option || ' to ' || a.rolname, ''
    FROM relation r, aclexplode(r.relacl) g,
         LATERAL (SELECT CASE WHEN g.is_grantable THEN ' with grant option' ELSE '' END) o (grant_option), app_role a WHERE a.oid = g.grantee
    UNION ALL
    SELECT 15, relnamespace, 'grant', t.relname::text,
           g.privilege_type || ' (' || quote_ident(t.attname) || ') to ' || a.rolname, ''
    FROM attribute t, aclexplode(t.attacl) g JOIN app_role a ON a.oid = g.grantee
    UNION ALL
    SELECT 16, p.pronamespace, 'function grant', p.signature, g.privilege_type || ' to ' || a.rolname, ''
    FROM routine p, aclexplode(coalesce(p.proacl, acldefault('f', p.proowner))) g
    JOIN app_role a ON a.oid = g.grantee
)
SELECT kind, relation, name, coalesce(definition, '') AS definition, coalesce(namespace = $1[2], false) AS is_private
FROM fact ORDER BY rank, relation, name

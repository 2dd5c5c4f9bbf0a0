-- Finds the objects in schema $2 that a plain SQL version of module $1 defines, and that conflict
-- with the module. Returns each with the words that follow DROP, and the statements that create it
-- again. An object must match both a name and the pattern in the VALUES list.
WITH relation AS (
    SELECT c.oid::regclass AS id, c.* FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE n.nspname = $2 AND pg_get_userbyid(c.relowner) = current_user
), object (name, target, definition) AS (
    SELECT p.policyname, format('POLICY %I ON %s', p.policyname, r.id),
           concat(format('CREATE POLICY %I ON %s FOR %s', p.policyname, r.id, p.cmd), ' USING (' || p.qual || ')', ' WITH CHECK (' || p.with_check || ')')
    FROM pg_policies p JOIN relation r ON r.relname = p.tablename WHERE p.schemaname = $2 AND p.roles = '{public}' AND p.permissive = 'PERMISSIVE'
    UNION ALL
    SELECT t.trigger_name, format('TRIGGER %I ON %s', t.trigger_name, r.id), pg_get_triggerdef(t.oid) FROM @triggers@ t JOIN relation r ON r.oid = t.table_id
    UNION ALL
    SELECT r.relname, 'MATERIALIZED VIEW ' || r.id, concat_ws('; ', format('CREATE MATERIALIZED VIEW %s AS %s', r.id, pg_get_viewdef(r.oid)),
           (SELECT string_agg(pg_get_indexdef(i.indexrelid), '; ') FROM pg_index i WHERE i.indrelid = r.oid),
           (SELECT string_agg(format('GRANT SELECT ON %s TO %s', r.id, coalesce(nullif(g.grantee, 0)::regrole::text, 'PUBLIC')), '; ')
            FROM aclexplode(r.relacl) g WHERE g.privilege_type = 'SELECT'))
    FROM relation r WHERE r.relkind = 'm'
    UNION ALL
    SELECT f.proname, 'FUNCTION ' || f.oid::regprocedure, pg_get_functiondef(f.oid) FROM pg_proc f
    WHERE (f.pronamespace, f.proowner) IN (SELECT relnamespace, relowner FROM relation) AND f.prokind = 'f' AND NOT f.prosecdef
)
SELECT 'superseded', '', o.target, o.definition, false
FROM object o JOIN (VALUES
    ('founders', '{benchmark_stage_aggregates,benchmark_industry_aggregates}', 'consent_preferences'),
    ('founders', '{refresh_benchmark_aggregates}', 'REFRESH MATERIALIZED VIEW'),
    ('linkup', '{linkups_select_member}', 'invited_user_id = auth.uid'),
    ('tenancy', '{Users can view profiles in org,Admins can manage profiles}', 'FROM .*profiles'),
    ('tenancy', '{audit_customers,audit_revenue,audit_activities}', 'audit_trigger_function')
) AS d (module, names, pattern) ON d.module = $1 AND o.name = ANY (d.names::name[]) AND o.definition ~* d.pattern
ORDER BY o.target

-- Statements that give table $1 what every table of a module has: row security, all rows for service_role, for each
-- policy the privilege that it needs, and a maintained updated_at. $2: the module's policies on a table that was there,
-- because the application decides about privileges for its own; NULL for all.
WITH subject AS (
    SELECT c.oid, c.relname,
           EXISTS (SELECT FROM pg_attribute a, aclexplode(a.attacl) g WHERE a.attrelid = c.oid AND NOT a.attisdropped
                   AND g.grantee = 'service_role'::regrole AND g.privilege_type = 'SELECT') AS hides_columns
    FROM pg_class c WHERE c.oid = $1::regclass
)
-- Each comes with the kind and the name of the fact that it makes.
SELECT rule.kind, rule.name, rule.statement
FROM subject s CROSS JOIN LATERAL (
    SELECT 1, 'row security', NULL, format('ALTER TABLE %I ENABLE ROW LEVEL SECURITY', s.relname)
    UNION ALL
    SELECT 2, 'policy', s.relname || '_all_service_role', format('DROP POLICY IF EXISTS %I ON %I', s.relname || '_all_service_role', s.relname)
    UNION ALL
    SELECT 3, 'policy', s.relname || '_all_service_role',
           format('CREATE POLICY %I ON %I FOR ALL TO service_role USING (true) WITH CHECK (true)', s.relname || '_all_service_role', s.relname)
    UNION ALL
    SELECT 4, 'grant', NULL, format('GRANT %sDELETE, INSERT, UPDATE ON %I TO service_role', CASE WHEN s.hides_columns THEN '' ELSE 'SELECT, ' END, s.relname)
    UNION ALL
    SELECT 5, 'grant', NULL, format('GRANT %s ON %I TO %I', c.privilege, s.relname, r.rolname)
    FROM pg_policy p CROSS JOIN unnest(p.polroles) AS role JOIN pg_roles r ON r.oid = role
    JOIN (VALUES ('r', 'SELECT'), ('a', 'INSERT'), ('w', 'UPDATE'), ('d', 'DELETE')) AS c (command, privilege) ON c.command = p.polcmd::text
    -- A topic file may have granted some columns only.
    WHERE p.polrelid = s.oid AND coalesce(p.polname = ANY ($2::text[]), true) AND NOT CASE c.privilege WHEN 'DELETE' THEN has_table_privilege(role, s.oid, 'DELETE')
                                                     ELSE has_any_column_privilege(role, s.oid, c.privilege) END
    UNION ALL
    SELECT 6, 'trigger', s.relname || '_set_updated_at',
           format('CREATE OR REPLACE TRIGGER %I BEFORE UPDATE ON %I FOR EACH ROW EXECUTE FUNCTION community_core.update_updated_at_column()',
                  s.relname || '_set_updated_at', s.relname)
    WHERE EXISTS (SELECT FROM pg_attribute WHERE attrelid = s.oid AND attname = 'updated_at' AND NOT attisdropped)
      AND NOT EXISTS (SELECT FROM @triggers@ t JOIN pg_proc f ON f.oid = t.function_id
                      WHERE t.table_id = s.oid AND t.trigger_name = s.relname || '_set_updated_at' AND f.proname <> 'update_updated_at_column')
) AS rule (step, kind, name, statement)
ORDER BY rule.step

-- Returns the statements that give table $1 what every table of a module has: row-level security,
-- all rows for service_role, the privilege that each policy needs, and a maintained updated_at.
-- $2: the names of the module's policies, so that those of the application cause no grant. NULL
-- means all policies.
WITH subject AS (
    SELECT c.oid, c.relname,
           EXISTS (SELECT FROM pg_attribute a, aclexplode(a.attacl) g WHERE a.attrelid = c.oid AND NOT a.attisdropped
                   AND g.grantee = 'service_role'::regrole AND g.privilege_type = 'SELECT') AS hides_columns
    FROM pg_class c WHERE c.oid = $1::regclass
)
-- The kind and name of each statement's object let an upgrade skip those that the owner changed.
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
    -- Do not grant the whole table if the module's SQL has granted only some of its columns.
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

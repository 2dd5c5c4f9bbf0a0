-- The protection of each log, as its owner. Columns as in engines.sql.
SELECT 'audit_protection', a.log, CASE WHEN a.problem IS NULL THEN 'ok' ELSE 'error' END, (a.problem IS NOT NULL)::int::numeric, 'logs',
       coalesce(a.problem, format('%s entries are sealed', a.entries)),
       CASE WHEN a.problem IS NOT NULL THEN format('SELECT * FROM community_core.verify_audit(%L), then create_audit_log again.', a.log) END
FROM community_core.audit_logs() a ORDER BY a.log

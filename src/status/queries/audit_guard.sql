-- Triggers that protect an audit log, but are no longer ENABLE ALWAYS. Disabling them for a bulk
-- load and running a plain ENABLE TRIGGER leaves them in that state.
SELECT t.table_id::regclass::text, 'warn', 1::numeric,
       format('trigger %s lets a session with session_replication_role = replica change entries', t.trigger_name),
       format('ALTER TABLE %s ENABLE ALWAYS TRIGGER %I', t.table_id::regclass, t.trigger_name) AS repair,
       'to make it fire in every session' AS purpose
FROM @triggers@ t JOIN pg_class c ON c.oid = t.table_id
WHERE t.own_function IN ('audit_append_only', 'audit_protect') AND t.state = 'enabled'
  AND pg_has_role(c.relowner, 'USAGE')
ORDER BY 1

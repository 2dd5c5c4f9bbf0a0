-- Unaudited tables that reference audited ones. An undo of a deletion does not restore their rows.
-- A table may be excluded on purpose, so the level is 'ok'.
WITH recorded AS MATERIALIZED (SELECT DISTINCT table_id FROM @triggers@ t WHERE own_function = 'audit_record')
SELECT c.oid::regclass::text, 'ok', count(DISTINCT f.confrelid)::numeric,
       format('is not recorded and refers to %s, so an undo does not restore its rows', string_agg(DISTINCT f.confrelid::regclass::text, ', '))
FROM pg_constraint f JOIN pg_class c ON c.oid = f.conrelid JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE f.contype = 'f' AND f.conparentid = 0 AND f.confrelid IN (TABLE recorded) AND f.conrelid NOT IN (TABLE recorded)
  AND f.conrelid NOT IN (SELECT table_id FROM @triggers@ t WHERE own_function = 'audit_append')
  AND (n.nspname::text, c.relname::text) NOT IN (
      -- to_jsonb avoids an error in a database of release 0.2.0, which lacks is_private.
      SELECT schema || CASE WHEN (to_jsonb(o) -> 'is_private')::boolean THEN '_private' ELSE '' END, relation
      FROM community_state.module_object o WHERE origin = 'module' AND kind = 'table')
GROUP BY c.oid ORDER BY 1

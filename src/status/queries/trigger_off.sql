-- Disabled triggers of the extension. remedy.rs copies the fix to the other checks that report
-- them.
SELECT t.table_id::regclass::text, 'error', count(*)::numeric,
       'off: ' || string_agg(t.trigger_name, ', ' ORDER BY t.trigger_name),
       concat('ALTER TABLE ', t.table_id::regclass,
              string_agg(format(' ENABLE%s TRIGGER %I', CASE WHEN t.own_function IN ('audit_append_only', 'audit_protect') THEN ' ALWAYS' END, t.trigger_name),
                         ',' ORDER BY t.trigger_name),
              CASE WHEN bool_or(t.own_function IN ('maintain_counter', 'maintain_new_parent')) THEN (
                  SELECT string_agg(DISTINCT format('; SELECT community_core.recount_counters(%L)', k.parent), '') FROM community_core.counters() k
                  WHERE coalesce(pg_partition_root(t.table_id), t.table_id::regclass)::text IN (k.parent, k.child)) END) AS repair,
       'to enable them' AS purpose,
       format('Writes to %s bypass %s of its triggers.', t.table_id::regclass, count(*)) AS explanation,
       array_agg(ARRAY[n.nspname, c.relname, t.trigger_name]::text[]) AS triggers
FROM @triggers@ t JOIN pg_class c ON c.oid = t.table_id JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE t.own_function IS NOT NULL AND NOT t.is_enabled AND pg_has_role(c.relowner, 'USAGE')
GROUP BY t.table_id

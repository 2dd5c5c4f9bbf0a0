-- Checks of the engines, as the owner of the tables. Columns: check_name, object, level, value, unit, detail, hint.

-- A partition that came later has no triggers: rows written into it by its own name are not recorded.
SELECT 'audit_unrecorded', t.table_id::regclass::text, CASE count(c.oid) WHEN 0 THEN 'ok' ELSE 'error' END, count(c.oid)::numeric, 'partitions',
       coalesce('not recorded by its own name: ' || string_agg(c.oid::regclass::text, ', ' ORDER BY c.oid), 'every partition is recorded'),
       CASE WHEN count(c.oid) > 0 THEN format('SELECT community_core.audit_changes(%L) again. It keeps the log, the mapping and exclude.', t.table_id::regclass) END
FROM @triggers@ t JOIN pg_class r ON r.oid = t.table_id AND r.relkind = 'p'
CROSS JOIN LATERAL pg_partition_tree(t.table_id) p
LEFT JOIN pg_class c ON c.oid = p.relid AND c.relkind <> 'f'
     AND NOT EXISTS (SELECT FROM @triggers@ o WHERE o.table_id = p.relid AND o.function_id = t.function_id AND o.trigger_name = t.trigger_name)
WHERE t.function_id = (SELECT to_regprocedure('community_core.audit_record()')) AND t.trigger_name = 'audit_record_insert' AND pg_has_role(r.relowner, 'USAGE')
GROUP BY t.table_id;

-- remedy.rs gives this hint to the other checks that name the same triggers.
SELECT 'trigger_off', t.table_id::regclass::text, 'error', count(*)::numeric, 'triggers',
       'off: ' || string_agg(t.trigger_name, ', ' ORDER BY t.trigger_name),
       concat('ALTER TABLE ', t.table_id::regclass,
              string_agg(format(' ENABLE%s TRIGGER %I', CASE WHEN t.own_function IN ('audit_append_only', 'audit_protect') THEN ' ALWAYS' END, t.trigger_name),
                         ',' ORDER BY t.trigger_name),
              CASE WHEN bool_or(t.own_function IN ('maintain_counter', 'maintain_new_parent')) THEN (
                  SELECT string_agg(DISTINCT format('; SELECT community_core.recount_counters(%L)', k.parent), '') FROM community_core.counters() k
                  WHERE coalesce(pg_partition_root(t.table_id), t.table_id::regclass)::text IN (k.parent, k.child)) END),
       array_agg(ARRAY[n.nspname, c.relname, t.trigger_name]::text[])
FROM @triggers@ t JOIN pg_class c ON c.oid = t.table_id JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE t.own_function IS NOT NULL AND NOT t.is_enabled AND pg_has_role(c.relowner, 'USAGE')
GROUP BY t.table_id;

-- ENABLE TRIGGER, as after a bulk load, does not bring ALWAYS back.
SELECT 'audit_guard', t.table_id::regclass::text, 'warn', 1::numeric, 'triggers',
       format('trigger %s lets a session with session_replication_role = replica change entries', t.trigger_name),
       format('ALTER TABLE %s ENABLE ALWAYS TRIGGER %I', t.table_id::regclass, t.trigger_name)
FROM @triggers@ t JOIN pg_class c ON c.oid = t.table_id
WHERE t.own_function IN ('audit_append_only', 'audit_protect') AND t.state = 'enabled'
  AND pg_has_role(c.relowner, 'USAGE')
ORDER BY 2;

SELECT 'benchmark_age', b.name, CASE WHEN b.refreshed_at > now() - interval '7 days' THEN 'ok' ELSE 'warn' END,
       round(extract(epoch FROM now() - b.refreshed_at), 1), 'seconds', coalesce('refreshed at ' || b.refreshed_at, 'never refreshed'),
       CASE WHEN b.refreshed_at > now() - interval '7 days' THEN NULL ELSE format('SELECT community_core.refresh_benchmark(%L)', b.name) END
FROM community_core.benchmarks() b ORDER BY b.name;

SELECT 'side_table', s.side_table, CASE s.problem WHEN 'missing' THEN 'error' ELSE 'warn' END, 1::numeric, 'tables',
       format(CASE s.problem WHEN 'missing' THEN 'does not exist, and %s needs it' ELSE 'a schema tool could drop it, and %s needs it' END, s.table_name),
       CASE s.problem WHEN 'missing' THEN format('Call the function again that set the engine of %s up.', s.table_name)
                      ELSE 'SELECT community_core.protect_side_tables()' END
FROM community_core.side_tables() s WHERE s.problem IS NOT NULL ORDER BY s.side_table;

-- Checks of the results of maintain(). Columns: check_name, object, level, value, unit, detail, hint.

SELECT 'maintenance', 'all', CASE WHEN max(m.finished_at) > now() - interval '26 hours' THEN 'ok' ELSE 'warn' END,
       round(extract(epoch FROM now() - max(m.finished_at)), 0), 'seconds',
       coalesce('last run at ' || max(m.finished_at), 'never run'),
       CASE WHEN max(m.finished_at) > now() - interval '26 hours' THEN NULL ELSE 'CALL community_core.maintain()' END
FROM community_state.maintenance m;

-- A task goes with its table, and never runs again to clear its problem. The list has no task for a single retention policy.
SELECT 'maintenance', m.task, 'error', 1::numeric, 'tasks', m.problem, m.task
FROM community_state.maintenance m
WHERE CASE WHEN m.problem IS NOT NULL THEN m.task LIKE 'CALL %' OR m.task = ANY (ARRAY(SELECT community_core.maintenance_tasks())) END
ORDER BY m.task;

-- maintain() acts as the owner of the modules. Only retention acts as the caller, who may have more rights.
SELECT 'maintenance', 'tables of ' || quote_ident(o.rolname), 'warn', count(*)::numeric, 'tables',
       format('maintain() acts as %I, and leaves out %s', current_user, string_agg(t.name, ', ' ORDER BY t.name)),
       CASE WHEN o.rolsuper THEN format('ALTER TABLE %s OWNER TO %I, for each of them.', min(t.name), current_user)
            ELSE format('GRANT %I TO %I', o.rolname, current_user) END
FROM (SELECT DISTINCT c.oid::regclass::text, c.relowner
      FROM @triggers@ t JOIN pg_class c ON c.oid = t.table_id
      WHERE NOT t.is_inherited AND c.relpersistence <> 't'
        AND t.own_function IN ('maintain_new_parent', 'audit_append', 'benchmark_changed', 'maintain_mutual_choice', 'retention_policy')
        AND NOT pg_has_role(c.relowner, 'USAGE')
        AND (t.own_function <> 'retention_policy' OR NOT EXISTS (
            SELECT FROM community_state.maintenance m
            WHERE starts_with(m.task, format('CALL community_core.apply_retention() -- %s ', translate(c.oid::regclass::text, E'\n\r', '  ')))))) AS t (name, owner)
JOIN pg_roles o ON o.oid = t.owner
GROUP BY o.rolname, o.rolsuper ORDER BY o.rolname;

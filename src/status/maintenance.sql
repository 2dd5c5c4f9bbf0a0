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

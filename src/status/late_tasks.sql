-- Checks of the progress of maintain(). Columns: check_name, object, level, value, unit, detail, hint.
-- $1: the stored value of Obstacle::Lock.

-- If no task has finished for a day, the row "all" says so, and one row is enough.
SELECT 'maintenance', p.task, 'warn', 1::numeric, 'tasks',
       concat(coalesce('last finished at ' || m.finished_at, 'never finished'), CASE WHEN p.unfinished > 0 THEN
              format('; %s runs began it since, and %s', p.unfinished, coalesce(p.obstacle, 'the last one ended early or is still running')) END),
       CASE WHEN p.obstacle = $1 THEN 'End the transaction that holds the lock; pg_stat_activity shows it.'
            ELSE 'CALL community_core.maintain(''1 hour''), in a session without statement_timeout.' END
FROM community_state.maintenance_progress p LEFT JOIN community_state.maintenance m USING (task)
WHERE p.unfinished >= 3
   OR coalesce(m.finished_at, p.listed_at) <= now() - interval '26 hours'
      AND EXISTS (SELECT FROM community_state.maintenance WHERE finished_at > now() - interval '26 hours')
ORDER BY p.task;

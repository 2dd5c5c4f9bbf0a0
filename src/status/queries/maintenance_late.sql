-- Tasks that have not finished in three attempts, or for 26 hours. If no task at all has finished
-- in that time, age alone is not reported here, because maintenance_age.sql reports it in one row.
-- $1: the stored value of Obstacle::Lock.
SELECT p.task, 'warn', 1::numeric,
       concat(coalesce('last finished at ' || m.finished_at, 'never finished'), CASE WHEN p.unfinished > 0 THEN
              format('; %s runs began it since, and %s', p.unfinished, coalesce(p.obstacle, 'the last one ended early or is still running')) END),
       CASE WHEN p.obstacle = $1 THEN 'End the transaction that holds the lock; pg_stat_activity shows it.'
            ELSE 'Use a session without statement_timeout.' END AS advice,
       CASE WHEN p.obstacle IS DISTINCT FROM $1 THEN 'CALL community_core.maintain(''1 hour'')' END AS repair,
       'to give it more time' AS purpose, 'A maintenance task does not finish.' AS heading
FROM community_state.maintenance_progress p LEFT JOIN community_state.maintenance m USING (task)
WHERE p.unfinished >= 3
   OR coalesce(m.finished_at, p.listed_at) <= now() - interval '26 hours'
      AND EXISTS (SELECT FROM community_state.maintenance WHERE finished_at > now() - interval '26 hours')
ORDER BY p.task

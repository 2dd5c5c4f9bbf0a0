-- The estimated time in which maintain() verifies all rows of a large table. There is no warning
-- during the first attempt at a task (unfinished = 1), when its pace is not known yet.
SELECT p.task, CASE WHEN is_slow THEN 'warn' ELSE 'ok' END, p.round_seconds::numeric,
       format('at the present pace, every row is checked within %s', justify_hours(p.round_seconds * interval '1 second')),
       CASE WHEN is_slow THEN 'Call maintain() more often, or with a longer time limit.' END AS advice
FROM community_state.maintenance_progress p, LATERAL (SELECT p.round_seconds > 26 * 3600 AND p.unfinished <> 1) AS pace (is_slow)
WHERE p.round_seconds IS NOT NULL ORDER BY p.task

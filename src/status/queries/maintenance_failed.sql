-- A task goes with its table, and never runs again to clear its problem. The list has no task for a single retention policy.
SELECT m.task, 'error', 1::numeric, m.problem,
       m.task AS repair, 'to repeat the task and see its result' AS purpose,
       'A maintenance task reported a problem.' AS heading, format('The problem was: %s.', m.problem) AS explanation
FROM community_state.maintenance m
WHERE CASE WHEN m.problem IS NOT NULL THEN m.task LIKE 'CALL %' OR m.task = ANY (ARRAY(SELECT community_core.maintenance_tasks())) END
ORDER BY m.task

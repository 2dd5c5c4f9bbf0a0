-- Tasks whose last result was a problem. It is stored, so it remains until maintain() or
-- run_maintenance_task() repeats the task.
--
-- The task of a dropped table never runs again, so tasks that maintenance_tasks() no longer lists
-- are omitted. CALL tasks are always included, because that list has no task for a single retention
-- policy. The patterns match the statements of verification_of() in task.rs.
SELECT m.task, 'error', 1::numeric, m.problem,
       CASE WHEN counter_arguments IS NOT NULL THEN format(E'SELECT community_core.recount_counters%s;\n%s', counter_arguments, verify_again)
            WHEN NOT verifies_log THEN m.task END AS repair,
       CASE WHEN counter_arguments IS NOT NULL THEN 'to correct the counters, and then clear this error'
            ELSE 'this error remains until the task succeeds in maintain(). To repeat the task and see its result' END AS purpose,
       CASE WHEN verifies_log THEN 'An audit log failed its verification, and no statement can repair it. '
                                   'Keep a copy of the log, and compare it with a backup.' END AS advice,
       CASE WHEN verifies_log THEN ARRAY['to list the faults', m.task, 'once the log is intact again, to clear this error', verify_again] END AS choices,
       'A maintenance task reported a problem.' AS heading, format('The problem was: %s.', m.problem) AS explanation
FROM community_state.maintenance m,
     substring(m.task FROM '^SELECT [*] FROM community_core[.]verify_counters(.*)') AS counter_arguments,
     starts_with(m.task, 'SELECT * FROM community_core.verify_audit(') AS verifies_log,
     format('SELECT community_core.run_maintenance_task(%L)', m.task) AS verify_again
WHERE CASE WHEN m.problem IS NOT NULL THEN m.task LIKE 'CALL %' OR m.task = ANY (ARRAY(SELECT community_core.maintenance_tasks())) END
ORDER BY m.task

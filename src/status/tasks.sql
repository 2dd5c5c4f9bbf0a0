-- The tasks of maintain(). The columns are the phase, the position in it, the statement, and a kind
-- unless the statement simply runs once. A statement of the kind 'batches' or 'catch_up' is
-- committed and repeated while it returns a row. It cannot commit itself.
--
-- Each query runs separately, so that a lock timeout in one does not hide the tasks of the others.
-- task.rs adds the validation of rollups, the daily checks that are due, and finally the
-- verifications.

-- The functions that modules list in recurring/jobs.sql. Those of an optional part that is not
-- installed do not exist, and are skipped. A function that returns boolean works in batches.
SELECT 1, w.step, format(CASE WHEN is_batch THEN 'SELECT FROM %I.%s WHERE has_more' ELSE 'SELECT count(*) FROM %I.%s' END, m.schema, w.call),
       CASE WHEN is_batch THEN 'batches' END
FROM community_state.module m JOIN (@declared@) AS w (module, step, call) ON w.module = m.module
JOIN pg_proc f ON f.oid = to_regproc(format('%I.%I', m.schema, split_part(w.call, '(', 1))),
     LATERAL (SELECT f.prorettype = 'boolean'::regtype) AS result (is_batch)
WHERE m.removed_at IS NULL;

SELECT 1, 999, 'SELECT FROM community_core.catch_up_batch() AS has_more WHERE has_more', 'catch_up'
WHERE to_regproc('community_core.catch_up_batch') IS NOT NULL;

SELECT 1, 1000, 'SELECT community_core.protect_side_tables()';

SELECT 2, 1, format('SELECT community_core.refresh_benchmark(%L)', b.name) FROM community_core.benchmarks() b;

-- maintain() replaces this with one task for each retention policy.
SELECT 3, 1, 'CALL community_core.apply_retention()', 'retention';

SELECT 3, 0, 'SELECT community_core.repeat_erasures()' WHERE community_core.has_due_erasures();

SELECT 3, 2, format('SELECT FROM community_core.cut_audit_batch(%L) WHERE has_more', log), 'batches'
FROM community_core.audit_logs_to_cut() AS log;

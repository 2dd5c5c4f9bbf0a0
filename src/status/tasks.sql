-- The tasks of maintain(). The columns are the phase, the position in it, the statement, and a kind
-- unless the statement simply runs once. A statement of the kind 'batches' or 'catch_up' is
-- committed and repeated while it returns a row. It cannot commit itself.
--
-- Each query runs separately, so that a lock timeout in one does not hide the tasks of the others.
-- task.rs adds the modules' jobs, the validation of rollups, the daily checks that are due, and
-- finally the verifications.

SELECT 1, 999, 'SELECT FROM community_core.catch_up_batch() AS has_more WHERE has_more', 'catch_up'
WHERE to_regproc('community_core.catch_up_batch') IS NOT NULL;

SELECT 1, 1000, 'SELECT community_core.protect_side_tables()';

SELECT 2, 1, format('SELECT community_core.refresh_benchmark(%L)', b.name) FROM community_core.benchmarks() b;

-- maintain() replaces this with one task for each retention policy.
SELECT 3, 1, 'CALL community_core.apply_retention()', 'retention';

-- maintain() does the work of this statement in batches.
SELECT 3, 0, 'SELECT community_core.repeat_erasures()', 'erasures' WHERE community_core.has_due_erasures();

SELECT 3, 2, format('SELECT FROM community_core.cut_audit_batch(%L) WHERE has_more', log), 'batches'
FROM community_core.audit_logs_to_cut() AS log;

SELECT t.task
FROM (
    -- Functions of the modules that are for a job. A part that is not installed has none.
    SELECT 1, w.step, format(CASE WHEN w.call LIKE '% AS has_more' THEN 'SELECT FROM %I.%s WHERE has_more'
                                  ELSE 'SELECT count(*) FROM %I.%s' END, m.schema, w.call)
    FROM community_state.module m JOIN (@declared@) AS w (module, step, call) ON w.module = m.module
    WHERE m.removed_at IS NULL AND to_regproc(format('%I.%I', m.schema, split_part(w.call, '(', 1))) IS NOT NULL
    UNION ALL
    SELECT 1, 999, 'SELECT FROM community_core.catch_up_batch() AS has_more WHERE has_more'
    WHERE to_regproc('community_core.catch_up_batch') IS NOT NULL
    UNION ALL
    SELECT 1, 1000, 'SELECT community_core.protect_side_tables()'
    UNION ALL
    SELECT 2, 1, format('SELECT community_core.refresh_benchmark(%L)', b.name) FROM community_core.benchmarks() b
    UNION ALL
    SELECT 3, 1, 'CALL community_core.apply_retention()'
    UNION ALL
    SELECT 3, 2, format('SELECT FROM community_core.cut_audit_batch(%L) WHERE has_more', log) FROM community_core.audit_logs_to_cut() AS log
    UNION ALL
    SELECT 4, 1, format('SELECT * FROM community_core.verify_counters(%L)', c.parent)
    FROM (SELECT DISTINCT parent FROM community_core.counters()) c, parse_ident(c.parent) AS part, pg_tables p
    WHERE (p.schemaname, p.tablename) = (part[1]::name, part[2]::name) AND pg_has_role(p.tableowner, 'USAGE')
    UNION ALL
    SELECT 4, 1, format('SELECT * FROM community_core.verify_audit(%L)', a.log) FROM community_core.audit_logs() a
) AS t (phase, step, task)
LEFT JOIN community_state.maintenance m ON m.task = t.task
ORDER BY t.phase, t.step, m.finished_at NULLS FIRST, t.task

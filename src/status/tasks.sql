SELECT t.task
FROM (
    -- Functions of the modules that are for a job. A part that is not installed has none.
    SELECT 1, w.step, format('SELECT count(*) FROM %I.%s', m.schema, w.call)
    FROM community_state.module m JOIN (VALUES
        (1, 'linkup', 'expire_due()'), (2, 'linkup', 'release_expired_holds()'), (3, 'linkup', 'retry_stripe_events()'),
        (1, 'spaces', 'expire_sanctions()'), (2, 'spaces', 'release_places()'), (3, 'spaces', 'remind_ticket_holders()'),
        (4, 'spaces', 'expire_bounties(1000)'), (5, 'spaces', 'enqueue_bounty_payouts()'), (6, 'spaces', 'decay_reputation()'),
        (1, 'forum', 'refresh_resource_flags()')
    ) AS w (step, module, call) ON w.module = m.module
    WHERE m.removed_at IS NULL AND to_regproc(format('%I.%I', m.schema, split_part(w.call, '(', 1))) IS NOT NULL
    UNION ALL
    SELECT 1, 9, 'SELECT community_core.protect_side_tables()'
    UNION ALL
    SELECT 2, 1, format('SELECT community_core.refresh_benchmark(%L)', b.name) FROM community_core.benchmarks() b
    UNION ALL
    SELECT 3, 1, 'CALL community_core.apply_retention()'
    UNION ALL
    SELECT 4, 1, format('SELECT * FROM community_core.verify_counters(%L)', c.parent) FROM (SELECT DISTINCT parent FROM community_core.counters()) c
    UNION ALL
    SELECT 4, 1, format('SELECT * FROM community_core.verify_audit(%L)', a.log) FROM community_core.audit_logs() a
) AS t (phase, step, task)
LEFT JOIN community_state.maintenance m ON m.task = t.task
ORDER BY t.phase, t.step, m.finished_at NULLS FIRST, t.task

-- The check of status() for rows that bypassed a safety rule, because they were adopted, loaded
-- without triggers or stored before the rule existed. maintain() leaves them to the owner, because
-- applying a rule can cancel a meeting.

CREATE OR REPLACE FUNCTION check_safety_rules()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH struck AS (
        SELECT s.user_id, sum(s.points) AS points, max(greatest(s.created_at, s.window_start - interval '1 minute')) AS struck_at,
               CASE WHEN sum(s.points) >= community_core.linkup_setting('hard_hold_points') THEN 'hard' ELSE 'soft' END AS kind
        FROM @schema@.user_strikes s WHERE s.points > 0 AND s.window_start <= now() AND s.window_end > now()
        GROUP BY s.user_id
        HAVING sum(s.points) >= least(community_core.linkup_setting('soft_hold_points'), community_core.linkup_setting('hard_hold_points'))
    ), found (relation, id, detail, statement) AS (
        (SELECT 'user_strikes', s.user_id::text, format('user %s has %s points of active strikes, but no %s hold', s.user_id, s.points, s.kind),
                format('SELECT %s.apply_strikes(%L)', $name$@private@$name$, s.user_id)
         FROM struck s JOIN @schema@.users u ON u.id = s.user_id AND u.state <> 'deleted'
         -- The hold would still last, and staff have not cleared, softened or deleted one since the last strike.
         WHERE s.struck_at > now() - make_interval(days => community_core.linkup_setting(s.kind || '_hold_days'))
           AND NOT EXISTS (SELECT FROM @schema@.safety_holds h
                           WHERE h.user_id = s.user_id AND (h.cleared_at >= s.struck_at OR h.updated_at > s.struck_at
                               OR h.state::text IN ('hard_hold', s.kind || '_hold') AND @schema@.is_on_hold(h.user_id)))
           AND NOT EXISTS (SELECT FROM @schema@.admin_audit_log a
                           WHERE a.target_type = 'safety_holds' AND a.payload ->> 'user_id' = s.user_id::text AND a.created_at >= s.struck_at
                             AND (a.action = 'delete' OR a.payload #>> '{changes,state,to}' IN ('hard_hold', s.kind || '_hold')))
         LIMIT 100)
        UNION ALL
        (SELECT 'safety_holds', h.id::text, format('the %s of user %s has no effect, because it has the cleared_at of an earlier hold', h.state, h.user_id),
                format('UPDATE %s.safety_holds SET cleared_at = NULL WHERE id = %L', $name$@schema@$name$, h.id)
         FROM @schema@.safety_holds h
         WHERE h.state IN ('soft_hold', 'hard_hold') AND h.cleared_at IS NOT NULL AND coalesce(h.expires_at > now(), true)
           AND (h.cleared_at < h.applied_at - interval '1 second' OR EXISTS (
               SELECT FROM @schema@.admin_audit_log a
               WHERE a.target_type = 'safety_holds' AND a.target_id = h.id AND a.created_at > h.cleared_at
                 AND a.payload #>> '{changes,state,from}' = 'none' AND NOT a.payload -> 'changes' ? 'cleared_at'))
         LIMIT 100)
        UNION ALL
        (SELECT 'linkups', g.linkup_id || ' ' || g.user_id,
                format('user %s is expected at LinkUp %s, but %s', g.user_id, g.linkup_id,
                       CASE WHEN @private@.is_minor(u.birthday) THEN 'is a minor' ELSE 'its initiator blocks this user' END),
                format('SELECT %s.remove_guest(%L, %L)', $name$@private@$name$, g.linkup_id, g.user_id)
         FROM @private@.expected_guests g JOIN @schema@.users u ON u.id = g.user_id
         WHERE g.state <> 'draft' AND (@private@.is_minor(u.birthday) OR EXISTS (
             SELECT FROM @schema@.user_blocks b WHERE b.blocker_user_id = g.initiator_user_id AND b.blocked_user_id = g.user_id))
         LIMIT 100)
        UNION ALL
        (SELECT 'linkups', l.id::text, format('the initiator of LinkUp %s is a minor', l.id),
                format('SELECT %s.remove_from_linkups(%L)', $name$@schema@$name$, l.initiator_user_id)
                    || @private@.sql_comment('This cancels the LinkUp.')
         FROM @schema@.linkups l JOIN @schema@.users u ON u.id = l.initiator_user_id
         WHERE l.state IN ('broadcasting', 'locked') AND coalesce(l.event_time > now(), true) AND @private@.is_minor(u.birthday)
         LIMIT 100)
    )
    SELECT format('%s.%s %s', $name$@schema@$name$, f.relation, f.id), 'warn', 1::numeric, 'rows', f.detail, f.statement FROM found f;
$$;
COMMENT ON FUNCTION check_safety_rules() IS
    'Internal. Reports strikes without their hold, holds without effect, and the blocked guests and minors of upcoming LinkUps, at most 100 of each kind. Stable. For community_core.status().';

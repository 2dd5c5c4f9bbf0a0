-- Functions that end a LinkUp as time passes: it is completed, or it expires.

CREATE OR REPLACE FUNCTION complete(linkup_id uuid, at timestamptz DEFAULT now()) RETURNS linkups
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups := @schema@.linkup_for_move(linkup_id);
BEGIN
    IF linkup.state = 'completed' THEN
        RETURN linkup;
    ELSIF linkup.event_time IS NULL OR linkup.event_time > at THEN
        RAISE EXCEPTION 'LinkUp % has not taken place yet (event_time %)', linkup.id, coalesce(linkup.event_time::text, 'unset')
            USING ERRCODE = 'check_violation', HINT = 'Complete it after its event_time.';
    END IF;
    UPDATE @schema@.linkups l SET state = 'completed' WHERE l.id = linkup.id RETURNING l.* INTO linkup;
    UPDATE @schema@.linkup_invites i SET state = 'closed', closed_at = now()
    WHERE i.linkup_id = linkup.id AND i.state = 'pending';
    PERFORM @private@.drop_outdated_reminders(linkup.id, complete.at);
    RETURN linkup;
END;
$$;
COMMENT ON FUNCTION complete(uuid, timestamptz) IS
$$Completes a locked LinkUp that has taken place, and returns it.

A second call changes nothing.
Arguments:
- linkup_id: The LinkUp.
- at: The time that counts as the present.
Errors:
- 23503: The LinkUp does not exist.
- 23514: The LinkUp is not locked, or its `event_time` is unset or in the future.
Example:
-- As the service:
SELECT state FROM complete(:'coffee');$$;

CREATE OR REPLACE FUNCTION expire_due(at timestamptz DEFAULT now()) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    expired bigint;
BEGIN
    expired := @private@.run_step('expire LinkUps',
        $step$UPDATE @schema@.linkups l SET state = 'expired' WHERE l.id = ANY ($1);
              SELECT @schema@.close_linkup(due.id, 'expired') FROM unnest($1) AS due (id)$step$,
        ARRAY(SELECT l.id FROM @schema@.linkups l
              WHERE l.state IN ('draft', 'broadcasting') AND l.acceptance_window_ends_at <= at
                 OR l.state = 'broadcasting' AND l.event_time <= at AND @schema@.is_over(l, at)
              ORDER BY l.id FOR NO KEY UPDATE SKIP LOCKED), at);
    -- Invites whose own time is over before their LinkUp's. People on a waitlist have answered.
    PERFORM @private@.run_step('expire invites',
        $step$UPDATE @schema@.linkup_invites i SET state = 'expired', closed_at = $2 WHERE i.id = ANY ($1)$step$,
        ARRAY(SELECT d.id FROM @schema@.linkup_invites d
              WHERE d.state = 'pending' AND d.expires_at <= at AND NOT @schema@.is_waiting(d)
              FOR NO KEY UPDATE SKIP LOCKED), at);
    -- Removals and places that were skipped because the LinkUp was locked, and users whose deleted_at the service has set.
    -- OFFSET keeps is_removed from running for every user who was ever deleted.
    PERFORM @private@.run_step('remove users from LinkUps',
        $step$SELECT @schema@.remove_from_linkups(due.id) FROM unnest($1) AS due (id)$step$, ARRAY(
    SELECT r.user_id
    FROM (SELECT c.user_id
          FROM (SELECT u.id FROM @schema@.users u WHERE u.state = 'suspended' OR u.deleted_at IS NOT NULL
                UNION SELECT u.id FROM @schema@.users u WHERE (u.age_consent AND u.terms_consent AND u.privacy_consent) IS NOT TRUE
                UNION SELECT h.user_id FROM @schema@.safety_holds h WHERE h.state = 'hard_hold') c (user_id)
          WHERE EXISTS (SELECT FROM @schema@.linkup_participants p JOIN @schema@.linkups l ON l.id = p.linkup_id
                        WHERE p.user_id = c.user_id AND p.status = 'confirmed' AND l.state = 'locked'
                        UNION ALL
                        SELECT FROM @schema@.linkup_invites i JOIN @schema@.linkups l ON l.id = i.linkup_id
                        WHERE i.invited_user_id = c.user_id AND (i.state = 'pending' OR i.state = 'accepted' AND l.state = 'broadcasting')
                        UNION ALL
                        SELECT FROM @schema@.linkups l WHERE l.initiator_user_id = c.user_id AND l.state IN ('broadcasting', 'locked'))
          OFFSET 0) r
    WHERE @schema@.is_removed(r.user_id)), at);
    PERFORM @private@.run_step('fill the places of LinkUps',
        $step$SELECT @schema@.fill_places(due.id) FROM unnest($1) AS due (id)$step$,
        ARRAY(SELECT DISTINCT i.linkup_id FROM @schema@.linkup_invites i
              WHERE i.state = 'pending' AND i.waitlisted_at IS NOT NULL AND i.offered_at IS NULL), at);
    -- The retention policy spares the body of a pending job.
    PERFORM @private@.run_step('expire text messages',
        $step$UPDATE @schema@.sms_outbound_jobs j SET status = 'failed', last_error = 'withheld: it is too late' WHERE j.id = ANY ($1)$step$,
        ARRAY(SELECT j.id FROM @schema@.sms_outbound_jobs j
              WHERE j.status = 'pending' AND j.available_at <= at - interval '90 days' AND j.created_at <= at - interval '90 days'
              FOR NO KEY UPDATE SKIP LOCKED), at);
    PERFORM @private@.drop_outdated_reminders(NULL, expire_due.at);
    RETURN expired;
END;
$$;
COMMENT ON FUNCTION expire_due(timestamptz) IS
$$Expires the LinkUps that were not locked in time, and returns their number.

It also expires overdue invites, fails the reminders of meetings that have begun and the text messages that have been due for 90 days,
removes users who are soft-deleted or lack a consent from upcoming LinkUps, and offers free places to waitlists. It skips rows that
another session has locked, and rows that cause an error, which `status()` reports. `maintain()` calls it.
Arguments:
- at: The time that counts as the present.
Errors: None.
Example:
-- As the service:
SELECT expire_due(now() + interval '2 days');$$;

GRANT EXECUTE ON FUNCTION complete(uuid, timestamptz), expire_due(timestamptz) TO service_role;

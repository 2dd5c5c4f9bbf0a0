-- Functions that move a LinkUp through its states: draft, broadcasting, locked, completed, expired and canceled.

CREATE OR REPLACE FUNCTION create_linkup(
    initiator_user_id uuid, region_id uuid, brief jsonb, linkup_create_key text,
    event_time timestamptz DEFAULT NULL, acceptance_window_ends_at timestamptz DEFAULT NULL,
    venue jsonb DEFAULT NULL, correlation_id uuid DEFAULT NULL)
RETURNS linkups
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    linkup @schema@.linkups;
BEGIN
    PERFORM @schema@.require_self(create_linkup.initiator_user_id);
    SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.linkup_create_key = create_linkup.linkup_create_key;
    IF NOT FOUND THEN
        INSERT INTO @schema@.linkups AS l
            (initiator_user_id, region_id, brief, linkup_create_key, event_time, acceptance_window_ends_at,
             venue, correlation_id, min_size, max_size)
        VALUES (create_linkup.initiator_user_id, create_linkup.region_id, create_linkup.brief,
                create_linkup.linkup_create_key, create_linkup.event_time, create_linkup.acceptance_window_ends_at,
                create_linkup.venue, coalesce(create_linkup.correlation_id, @schema@.request_correlation_id()),
                coalesce((create_linkup.brief #>> '{group_size,min}')::int, 2),
                coalesce((create_linkup.brief #>> '{group_size,max}')::int, 6))
        ON CONFLICT (linkup_create_key) DO NOTHING RETURNING l.* INTO linkup;
        IF FOUND THEN
            RETURN linkup;
        END IF;
        SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.linkup_create_key = create_linkup.linkup_create_key;
    END IF;
    IF (linkup.initiator_user_id, linkup.region_id, linkup.brief)
       IS DISTINCT FROM (create_linkup.initiator_user_id, create_linkup.region_id, create_linkup.brief) THEN
        RAISE EXCEPTION 'LinkUp % exists already with other content', create_linkup.linkup_create_key
            USING ERRCODE = 'unique_violation', HINT = 'Give each LinkUp a key of its own.';
    END IF;
    RETURN linkup;
END;
$$;
COMMENT ON FUNCTION create_linkup(uuid, uuid, jsonb, text, timestamptz, timestamptz, jsonb, uuid) IS
    'Drafts a LinkUp once per create key, as its initiator or as the service; the sizes come from brief.group_size. Returns the row, on a retry the same one. Volatile. Errors: 42501 not yourself, or may not initiate (the hint says why); 23514 the brief is malformed; 23505 the key is another LinkUp''s. Example: SELECT id FROM create_linkup(''0199a7c2-0000-7000-8000-000000000002'', ''0199a7c2-0000-7000-8000-000000000003'', ''{"activity_key": "coffee", "time_window": "SAT_MORNING"}'', ''key-1'')';

CREATE OR REPLACE FUNCTION linkup_for_move(linkup_id uuid) RETURNS linkups
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups;
BEGIN
    IF NOT @schema@.is_service() AND NOT EXISTS (
        SELECT FROM @schema@.linkups l
        WHERE l.id = linkup_for_move.linkup_id AND l.initiator_user_id = @schema@.current_user_id()) THEN
        RAISE EXCEPTION 'LinkUp % is not yours', linkup_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Act as its initiator, or as service_role.';
    END IF;
    SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.id = linkup_id FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no LinkUp %', linkup_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Read the id from linkups.';
    END IF;
    RETURN linkup;
END;
$$;
COMMENT ON FUNCTION linkup_for_move(uuid) IS
    'Locks a LinkUp for its initiator or the service and returns it. Errors: 42501, 23503. For the functions that move it.';

CREATE OR REPLACE FUNCTION broadcast(linkup_id uuid, acceptance_window_ends_at timestamptz DEFAULT NULL)
RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups := @schema@.linkup_for_move(linkup_id);
    ends   CONSTANT timestamptz := coalesce(broadcast.acceptance_window_ends_at, linkup.acceptance_window_ends_at);
    sent   bigint;
BEGIN
    IF linkup.state = 'broadcasting' THEN
        RETURN 0;
    ELSIF ends IS NULL OR ends <= now() THEN
        RAISE EXCEPTION 'LinkUp % needs an acceptance window that ends in the future', linkup.id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give acceptance_window_ends_at.';
    ELSIF @schema@.is_over(linkup) THEN
        RAISE EXCEPTION 'the time of LinkUp % has passed', linkup.id
            USING ERRCODE = 'check_violation', HINT = 'Give it a later event_time.';
    END IF;
    PERFORM @schema@.require_initiator(linkup.initiator_user_id, linkup.region_id);
    UPDATE @schema@.linkups l SET state = 'broadcasting', acceptance_window_ends_at = ends WHERE l.id = linkup.id;
    -- A block or a hold may be younger than the invite.
    UPDATE @schema@.linkup_invites i
    SET state = 'closed', closed_at = now(), explainability = pg_catalog.jsonb_build_object('filters', f.filters)
    FROM (SELECT d.id, @schema@.invite_filters(d.invited_user_id, linkup.region_id, ARRAY[linkup.initiator_user_id]) AS filters
          FROM @schema@.linkup_invites d WHERE d.linkup_id = linkup.id AND d.state = 'pending') f
    WHERE i.id = f.id AND f.filters -> 'failed' <> '[]';
    UPDATE @schema@.linkup_invites i SET sent_at = now(), expires_at = coalesce(i.expires_at, nullif(ends, 'infinity'))
    WHERE i.linkup_id = linkup.id AND i.state = 'pending' AND i.sent_at IS NULL;
    GET DIAGNOSTICS sent = ROW_COUNT;
    IF NOT @schema@.is_service() THEN
        -- The number of sent invites would reveal a block.
        RETURN (SELECT pg_catalog.count(*) FROM @schema@.linkup_invites i WHERE i.linkup_id = linkup.id);
    END IF;
    RETURN sent;
END;
$$;
COMMENT ON FUNCTION broadcast(uuid, timestamptz) IS
    'Sends a draft''s invites to those who still pass the filters and opens its acceptance window; of a LinkUp that is broadcasting it changes nothing. Returns the number of sent invites to the service, and the number of all invites to the initiator. Volatile. Errors: 22023 no window; 42501; 23503; 23514 it is neither draft nor broadcasting, or its time has passed. Example: SELECT broadcast(id, now() + ''6 hours'') FROM linkups WHERE state = ''draft'' LIMIT 1';

CREATE OR REPLACE FUNCTION lock_linkup(linkup_id uuid, expected_lock_version int) RETURNS linkups
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup  @schema@.linkups := @schema@.linkup_for_move(linkup_id);
    invite  @schema@.linkup_invites;
    present uuid[] := ARRAY[linkup.initiator_user_id];
    filters jsonb;
    kept    boolean;
BEGIN
    IF linkup.state <> 'broadcasting' THEN
        -- Names the cause if the removal of its initiator has canceled it.
        PERFORM @schema@.require_initiator(linkup.initiator_user_id, linkup.region_id) WHERE @schema@.is_removed(linkup.initiator_user_id);
        RAISE EXCEPTION 'LinkUp % is %', linkup.id, linkup.state
            USING ERRCODE = 'check_violation',
                  HINT = 'A LinkUp is locked once, while it is broadcasting.';
    ELSIF @schema@.is_over(linkup) THEN
        RAISE EXCEPTION 'the time of LinkUp % has passed', linkup.id
            USING ERRCODE = 'check_violation', HINT = 'Lock a LinkUp before its event_time.';
    ELSIF linkup.lock_version IS DISTINCT FROM expected_lock_version THEN
        RAISE EXCEPTION 'LinkUp % has lock version %, not %', linkup.id, linkup.lock_version, expected_lock_version
            USING ERRCODE = 'check_violation', HINT = 'Read the LinkUp again, then decide again.';
    END IF;
    -- Blocks and strikes update the rows of the people concerned. This lock waits for a concurrent one, and fails with
    -- 40001 if the snapshot is too old to show it.
    PERFORM FROM @schema@.users u
    WHERE u.id = ANY (linkup.initiator_user_id || ARRAY(
        SELECT i.invited_user_id FROM @schema@.linkup_invites i
        WHERE i.linkup_id = linkup.id AND (i.state = 'accepted' OR @schema@.is_waiting(i))))
    ORDER BY u.id FOR SHARE;
    PERFORM @schema@.require_initiator(linkup.initiator_user_id, linkup.region_id);
    -- First accepted, first in, then the waitlist. An accepted person who fails a filter is closed.
    FOR invite IN
        SELECT i.* FROM @schema@.linkup_invites i
        WHERE i.linkup_id = linkup.id AND (i.state = 'accepted' OR @schema@.is_waiting(i))
        ORDER BY i.state <> 'accepted', i.responded_at, i.id
    LOOP
        filters := @schema@.invite_filters(invite.invited_user_id, linkup.region_id, present);
        kept := filters -> 'failed' = '[]' AND pg_catalog.cardinality(present) < linkup.max_size;
        IF kept THEN
            present := present || invite.invited_user_id;
        END IF;
        UPDATE @schema@.linkup_invites i
        SET explainability = pg_catalog.jsonb_build_object('filters', filters),
            state = CASE WHEN kept THEN 'accepted' WHEN i.state = 'accepted' THEN 'closed' ELSE i.state END,
            closed_at = CASE WHEN i.state = 'accepted' AND NOT kept THEN now() END
        WHERE i.id = invite.id;
        IF kept AND invite.state = 'pending' THEN
            PERFORM @schema@.remind(linkup.id, invite.invited_user_id, 'moved_up', invite.id);
        ELSIF NOT kept AND invite.state = 'accepted' THEN
            PERFORM @schema@.remind(linkup.id, invite.invited_user_id, 'place_canceled', invite.id);
        END IF;
    END LOOP;
    IF pg_catalog.cardinality(present) < linkup.min_size THEN
        RAISE EXCEPTION 'LinkUp % has % people and needs at least %', linkup.id, pg_catalog.cardinality(present), linkup.min_size
            USING ERRCODE = 'check_violation', HINT = 'Wait until more people accept, or cancel it.';
    END IF;
    UPDATE @schema@.linkup_invites i SET state = 'closed', closed_at = now()
    WHERE i.linkup_id = linkup.id AND i.state = 'pending' AND i.waitlisted_at IS NULL;
    INSERT INTO @schema@.linkup_participants (linkup_id, user_id, role)
    SELECT linkup.id, p.user_id, CASE p.user_id WHEN linkup.initiator_user_id THEN 'initiator' ELSE 'participant' END
    FROM pg_catalog.unnest(present) p (user_id);
    UPDATE @schema@.linkups l
    SET state = 'locked', locked_at = now(), lock_version = l.lock_version + 1
    WHERE l.id = linkup.id RETURNING l.* INTO linkup;
    RETURN linkup;
END;
$$;
COMMENT ON FUNCTION lock_linkup(uuid, int) IS
    'Fixes who takes part: the initiator, then those who accepted in the order of their answers, then the waitlist, as long as they pass the filters and there is a place. The waitlist stays; all other invites are closed. Once only: of concurrent callers one locks. expected_lock_version: as the caller read it. Returns the row. Volatile. Errors: 23514 not broadcasting (locked already), its time has passed, fewer than min_size, or another lock version; 40001 under REPEATABLE READ or SERIALIZABLE something has changed since; 42501; 23503. Example: SELECT locked_at FROM lock_linkup(''0199a7c2-0000-7000-8000-000000000001'', 0)';

CREATE OR REPLACE FUNCTION close_linkup(linkup_id uuid, pending_to invite_state) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    UPDATE @schema@.linkup_reminders r SET status = 'failed'
    WHERE r.linkup_id = close_linkup.linkup_id AND r.status = 'pending';
    -- The callers tell the group of a cancellation.
    SELECT @schema@.remind(i.linkup_id, i.invited_user_id, CASE i.state WHEN 'pending' THEN 'waitlist_closed' ELSE 'expired' END, i.id)
    FROM @schema@.linkup_invites i
    WHERE i.linkup_id = close_linkup.linkup_id
      AND (i.state = 'pending' AND i.waitlisted_at IS NOT NULL OR i.state = 'accepted' AND close_linkup.pending_to = 'expired');
    UPDATE @schema@.linkup_invites i
    SET state = CASE i.state WHEN 'pending' THEN close_linkup.pending_to ELSE 'closed' END, closed_at = now()
    WHERE i.linkup_id = close_linkup.linkup_id AND i.state IN ('pending', 'accepted');
    UPDATE @schema@.linkup_participants p SET status = 'canceled', left_at = now()
    WHERE p.linkup_id = close_linkup.linkup_id AND p.status = 'confirmed'
$$;
COMMENT ON FUNCTION close_linkup(uuid, invite_state) IS
    'Closes the invites, the places and the reminders of a LinkUp that will not take place. Volatile. For the functions that end one.';

CREATE OR REPLACE FUNCTION cancel(linkup_id uuid, reason text DEFAULT NULL) RETURNS linkups
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    linkup @schema@.linkups := @schema@.linkup_for_move(linkup_id);
    was_draft CONSTANT boolean := linkup.state = 'draft';
BEGIN
    IF linkup.state <> 'canceled' THEN
        UPDATE @schema@.linkups l SET state = 'canceled', canceled_reason = cancel.reason
        WHERE l.id = linkup.id RETURNING l.* INTO linkup;
        PERFORM @schema@.close_linkup(linkup.id, 'closed');
        IF NOT was_draft THEN
            PERFORM @schema@.remind(linkup.id, NULL, 'canceled', linkup.id);
        END IF;
    END IF;
    RETURN linkup;
END;
$$;
COMMENT ON FUNCTION cancel(uuid, text) IS
    'Cancels a LinkUp before it has taken place, as its initiator or as the service; canceling twice changes nothing. Adds the reminder canceled for the group, except for a draft. Returns the row. Volatile. Errors: 42501; 23503; 23514 it is over. Example: SELECT canceled_reason FROM cancel(''0199a7c2-0000-7000-8000-000000000001'', ''rain'')';

CREATE OR REPLACE FUNCTION cancel_without_initiator(linkup_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.linkups l SET state = 'canceled', canceled_reason = 'the initiator left'
    WHERE l.id = cancel_without_initiator.linkup_id;
    PERFORM @schema@.close_linkup(linkup_id, 'closed');
    PERFORM @schema@.remind(linkup_id, NULL, 'canceled', linkup_id);
END;
$$;
COMMENT ON FUNCTION cancel_without_initiator(uuid) IS
    'Cancels a LinkUp whose initiator left or was removed, and tells the group. Volatile. For erase_user and safety.';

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
    'Ends a locked LinkUp that has taken place; twice changes nothing. at: the time to go by. Returns the row. Volatile. Errors: 23514 not locked, or its event_time is not over; 42501; 23503. For the service. Example: SELECT state FROM complete(''0199a7c2-0000-7000-8000-000000000001'')';

CREATE OR REPLACE FUNCTION expire_due(at timestamptz DEFAULT now()) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    due     uuid;
    expired bigint := 0;
BEGIN
    FOR due IN
        SELECT l.id FROM @schema@.linkups l
        WHERE l.state IN ('draft', 'broadcasting') AND l.acceptance_window_ends_at <= at
           OR l.state = 'broadcasting' AND l.event_time <= at AND @schema@.is_over(l, at)
        ORDER BY l.id FOR NO KEY UPDATE SKIP LOCKED
    LOOP
        UPDATE @schema@.linkups l SET state = 'expired' WHERE l.id = due;
        PERFORM @schema@.close_linkup(due, 'expired');
        expired := expired + 1;
    END LOOP;
    -- Invites whose own time is over before their LinkUp's. People on a waitlist have answered.
    UPDATE @schema@.linkup_invites i SET state = 'expired', closed_at = at
    WHERE i.id IN (SELECT d.id FROM @schema@.linkup_invites d
                   WHERE d.state = 'pending' AND d.expires_at <= at AND NOT @schema@.is_waiting(d)
                   FOR NO KEY UPDATE SKIP LOCKED);
    -- Removals and places that met a lock on the LinkUp.
    PERFORM @schema@.remove_from_linkups(r.user_id)
    FROM (SELECT u.id FROM @schema@.users u WHERE u.state = 'suspended'
          UNION SELECT h.user_id FROM @schema@.safety_holds h WHERE h.state = 'hard_hold') r (user_id)
    WHERE EXISTS (SELECT FROM @schema@.linkup_participants p WHERE p.user_id = r.user_id AND p.status = 'confirmed'
                  UNION ALL
                  SELECT FROM @schema@.linkup_invites i WHERE i.invited_user_id = r.user_id AND i.state IN ('pending', 'accepted')
                  UNION ALL
                  SELECT FROM @schema@.linkups l WHERE l.initiator_user_id = r.user_id AND l.state = 'broadcasting')
      AND @schema@.is_removed(r.user_id);
    PERFORM @schema@.fill_places(w.linkup_id)
    FROM (SELECT DISTINCT i.linkup_id FROM @schema@.linkup_invites i
          WHERE i.state = 'pending' AND i.waitlisted_at IS NOT NULL AND i.offered_at IS NULL) w;
    PERFORM @private@.drop_outdated_reminders(NULL, expire_due.at);
    RETURN expired;
END;
$$;
COMMENT ON FUNCTION expire_due(timestamptz) IS
    'Expires the LinkUps whose acceptance window or time is over without a lock, and the invites whose time is over, fails the reminders of meetings that have begun, and offers free places to waitlists; skips rows that another session has locked. at: the time to go by. Returns how many LinkUps. Volatile. For a job. Example: SELECT expire_due()';

GRANT EXECUTE ON FUNCTION create_linkup(uuid, uuid, jsonb, text, timestamptz, timestamptz, jsonb, uuid),
    broadcast(uuid, timestamptz), lock_linkup(uuid, int), cancel(uuid, text) TO authenticated, service_role;
GRANT EXECUTE ON FUNCTION complete(uuid, timestamptz), expire_due(timestamptz) TO service_role;

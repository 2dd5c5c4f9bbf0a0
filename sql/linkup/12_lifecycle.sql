-- Functions that draft, broadcast, lock and cancel a LinkUp.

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
             venue, correlation_id)
        VALUES (create_linkup.initiator_user_id, create_linkup.region_id, create_linkup.brief,
                create_linkup.linkup_create_key, create_linkup.event_time, create_linkup.acceptance_window_ends_at,
                create_linkup.venue, coalesce(create_linkup.correlation_id, @schema@.request_correlation_id()))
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
$$Creates the draft of a LinkUp once, and returns it.
Arguments:
- initiator_user_id: The initiator, by the id in `users`.
- region_id: The region.
- brief: The activity, the time window and `group_size`, in the shape that `valid_brief` checks. The default size is 2 to 6 people.
- linkup_create_key: A key of your choice. A retry with the same key returns the same row.
- event_time: The time of the meeting, if it is known.
- acceptance_window_ends_at: The deadline for answers. `broadcast` can also set it.
- venue: The place of the meeting, as JSON.
- correlation_id: An id that connects the rows of one request. NULL means the request's header `x-correlation-id`.
Errors:
- 23505: The key belongs to a LinkUp with another initiator, region or brief.
- 23514: The brief is malformed.
- 42501: The caller is neither the initiator nor the service, or the user may not initiate. The hint says why.
Example:
-- As Ben:
SELECT state, min_size, max_size
FROM create_linkup(:'ben', :'region', '{"activity_key": "hike", "time_window": "SUN_MORNING"}', 'hike-1');$$;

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

CREATE OR REPLACE FUNCTION broadcast(linkup_id uuid,
                                     acceptance_window_ends_at timestamptz DEFAULT NULL)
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
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION broadcast(uuid, timestamptz) IS
$$Opens the acceptance window of a draft, and sends its invites to the users who still pass the filters.

If the LinkUp is already broadcasting, the call changes nothing and returns 0.
Arguments:
- linkup_id: The LinkUp.
- acceptance_window_ends_at: The deadline for answers. NULL keeps the draft's deadline.
Returns: The number of sent invites for the service, and the number of all invites for the initiator.
Errors:
- 22023: The deadline is missing or has passed.
- 23503: The LinkUp does not exist.
- 23514: The LinkUp is neither a draft nor broadcasting, or its time has passed.
- 42501: The caller is neither the initiator nor the service, or the initiator may no longer initiate.
Example:
-- As Ada:
SELECT broadcast(:'dinner', now() + interval '6 hours');$$;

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
    -- 40001 if the snapshot is too old to show it. With a shared lock, two requests that then save a user would deadlock.
    PERFORM FROM @schema@.users u
    WHERE u.id = ANY (linkup.initiator_user_id || ARRAY(
        SELECT i.invited_user_id FROM @schema@.linkup_invites i
        WHERE i.linkup_id = linkup.id AND (i.state = 'accepted' OR @schema@.is_waiting(i))))
    ORDER BY u.id FOR NO KEY UPDATE;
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
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION lock_linkup(uuid, int) IS
$$Fixes the participants of a LinkUp, and returns it.

The initiator comes first, then the users who accepted in the order of their answers, then the waitlist. Each needs a free place and must
pass the filters. The waitlist stays, and all other invites are closed. If several sessions call at once, only one succeeds.
Arguments:
- linkup_id: The LinkUp.
- expected_lock_version: The LinkUp's `lock_version`, as the caller read it.
Errors:
- 23503: The LinkUp does not exist.
- 23514: The LinkUp is not broadcasting, its time has passed, it has fewer than `min_size` people, or it has another lock version.
- 40001: The LinkUp has changed, under REPEATABLE READ or SERIALIZABLE.
- 42501: The caller is neither the initiator nor the service, or the initiator may no longer initiate.
Example:
-- As Ada:
SELECT state, lock_version FROM lock_linkup(:'walk', 0);$$;

CREATE OR REPLACE FUNCTION close_linkup(linkup_id uuid, pending_to invite_state) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    UPDATE @schema@.linkup_reminders r SET status = 'failed'
    WHERE r.linkup_id = close_linkup.linkup_id AND r.status = 'pending';
    -- The time now() identifies the people whose places this call closes, so it must differ from that of an earlier
    -- departure in the same transaction.
    UPDATE @schema@.linkup_participants p SET left_at = now() - interval '1 microsecond'
    WHERE p.linkup_id = close_linkup.linkup_id AND p.status = 'canceled' AND p.left_at = now();
    UPDATE @schema@.linkup_invites i SET closed_at = now() - interval '1 microsecond'
    WHERE i.linkup_id = close_linkup.linkup_id AND i.state = 'closed' AND i.closed_at = now();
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
    -- A cancellation would end the guests' right to give feedback.
    IF linkup.state = 'locked' AND @schema@.is_over(linkup) AND NOT @schema@.is_service() THEN
        RAISE EXCEPTION 'LinkUp % cannot be canceled, because its time has passed', linkup.id
            USING ERRCODE = 'check_violation', HINT = 'If it did not take place, cancel it as service_role.';
    ELSIF linkup.state <> 'canceled' THEN
        UPDATE @schema@.linkups l SET state = 'canceled', canceled_reason = cancel.reason
        WHERE l.id = linkup.id RETURNING l.* INTO linkup;
        PERFORM @schema@.close_linkup(linkup.id, 'closed');
        IF NOT was_draft THEN
            PERFORM @schema@.remind(linkup.id, NULL, 'canceled', linkup.id);
        END IF;
    END IF;
    RETURN linkup;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION cancel(uuid, text) IS
$$Cancels a LinkUp, and returns it.

The group gets the reminder `canceled`, unless the LinkUp was a draft. A second call changes nothing.
Arguments:
- linkup_id: The LinkUp.
- reason: The reason, which is stored in `canceled_reason`.
Errors:
- 23503: The LinkUp does not exist.
- 23514: The LinkUp is completed or expired, or the initiator cancels a locked one after its `event_time`.
- 42501: The caller is neither the initiator nor the service.
Example:
-- As Ada:
SELECT state, canceled_reason FROM cancel(:'walk', 'rain');$$;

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

GRANT EXECUTE
    ON FUNCTION create_linkup(uuid, uuid, jsonb, text, timestamptz, timestamptz, jsonb, uuid),
    broadcast(uuid, timestamptz), lock_linkup(uuid, int), cancel(uuid, text)
    TO authenticated, service_role;

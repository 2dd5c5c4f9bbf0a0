-- Accepting and declining invites, and leaving a LinkUp.

CREATE OR REPLACE FUNCTION invite_for_answer(invite_id uuid) RETURNS linkup_invites
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    invite @schema@.linkup_invites;
BEGIN
    SELECT i.* INTO invite FROM @schema@.linkup_invites i WHERE i.id = invite_id;
    IF NOT @schema@.is_service()
       AND (invite.id IS NULL OR invite.sent_at IS NULL
            OR invite.invited_user_id IS DISTINCT FROM @schema@.current_user_id()) THEN
        RAISE EXCEPTION 'there is no invite % for you', invite_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Answer as the person who is invited, or as service_role.';
    ELSIF invite.id IS NULL THEN
        RAISE EXCEPTION 'there is no invite %', invite_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Read the id from linkup_invites.';
    END IF;
    -- The LinkUp first, as everywhere: answers to one LinkUp are given one after the other.
    PERFORM FROM @schema@.linkups l WHERE l.id = invite.linkup_id FOR NO KEY UPDATE;
    SELECT i.* INTO invite FROM @schema@.linkup_invites i WHERE i.id = invite_id FOR NO KEY UPDATE;
    RETURN invite;
END;
$$;
COMMENT ON FUNCTION invite_for_answer(uuid) IS
    'Locks a LinkUp and one of its invites for a caller who may answer it, and returns the invite. Errors: 42501, 23503. For accept_invite and decline_invite.';

CREATE OR REPLACE FUNCTION accept_invite(
    invite_id uuid, selected_option text DEFAULT NULL, response_message_sid text DEFAULT NULL)
RETURNS invite_state
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    invite  @schema@.linkup_invites := @schema@.invite_for_answer(invite_id);
    linkup  @schema@.linkups;
    filters jsonb;
    answer  @schema@.invite_state := 'accepted';
BEGIN
    SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.id = invite.linkup_id;
    IF invite.state <> 'pending' OR @schema@.is_waiting(invite) THEN
        RETURN invite.state;
    ELSIF linkup.state <> 'broadcasting' AND NOT @schema@.takes_answers(linkup) THEN
        RAISE EXCEPTION 'LinkUp % is %', linkup.id, linkup.state
            USING ERRCODE = 'check_violation', HINT = 'Answer after the broadcast and before it takes place.';
    ELSIF linkup.state = 'locked' THEN
        -- The participants are fixed by this answer: see lock_linkup.
        PERFORM FROM @schema@.users u
        WHERE u.id = ANY (invite.invited_user_id || @schema@.present_user_ids(linkup.id))
        ORDER BY u.id FOR NO KEY UPDATE;
    END IF;
    filters := @schema@.invite_filters(invite.invited_user_id, linkup.region_id, @schema@.present_user_ids(linkup.id));
    IF LEAST(invite.expires_at, CASE linkup.state WHEN 'broadcasting' THEN linkup.acceptance_window_ends_at END) <= now()
       OR @schema@.is_over(linkup) THEN
        answer := 'expired';
    -- A block by one of the group looks like a full LinkUp.
    ELSIF filters -> 'failed' = '["not_blocked"]' OR filters -> 'failed' = '[]' AND @schema@.free_places(linkup, invite.id) < 1 THEN
        answer := 'pending';
    ELSIF filters -> 'failed' <> '[]' THEN
        answer := 'closed';
    END IF;
    UPDATE @schema@.linkup_invites i
    SET state = answer, selected_option = accept_invite.selected_option,
        response_message_sid = accept_invite.response_message_sid,
        -- Not now(): a transaction that began earlier may have waited for its turn.
        responded_at = pg_catalog.clock_timestamp(),
        waitlisted_at = CASE answer WHEN 'pending' THEN coalesce(i.waitlisted_at, pg_catalog.clock_timestamp()) ELSE i.waitlisted_at END,
        offered_at = CASE answer WHEN 'pending' THEN NULL ELSE i.offered_at END,
        closed_at = CASE WHEN answer = 'closed' THEN now() END,
        -- Unchanged filters spare the trigger that moves them a second UPDATE.
        explainability = CASE WHEN filters = (SELECT e.explainability -> 'filters' FROM @schema@.linkup_invite_explanations e
                                              WHERE e.invite_id = invite.id)
                              THEN '{}' ELSE pg_catalog.jsonb_build_object('filters', filters) END
    WHERE i.id = invite_id;
    -- Written, not only locked: a session that counts the places in an older snapshot fails with 40001.
    UPDATE @schema@.linkups l SET lock_version = l.lock_version WHERE l.id = linkup.id;
    IF answer = 'accepted' AND linkup.state = 'locked' THEN
        INSERT INTO @schema@.linkup_participants AS p (linkup_id, user_id, role)
        VALUES (linkup.id, invite.invited_user_id, 'participant')
        ON CONFLICT (linkup_id, user_id) DO UPDATE SET status = 'confirmed', left_at = NULL;
    ELSIF answer IN ('closed', 'expired') THEN
        PERFORM @schema@.fill_places(linkup.id);
    END IF;
    RETURN answer;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION accept_invite(uuid, text, text) IS
$$Accepts an invite, and returns its state.
Arguments:
- invite_id: The invite.
- selected_option: The option that the user chose.
- response_message_sid: Twilio's id of the text message that carried the answer.
Returns: `accepted` if the user has a place. `pending` if the user is on the waitlist, because the LinkUp is full or there is a block
between the user and the group. `closed` if the user fails another filter, and `expired` if the time is over. An answered invite keeps its
state.
Errors:
- 23503: The invite does not exist.
- 23514: The LinkUp takes no answers.
- 40001: Another answer came first, under REPEATABLE READ or SERIALIZABLE.
- 42501: The caller is neither the invited user nor the service.
Example:
-- As Cleo:
SELECT accept_invite(:'invite');$$;

CREATE OR REPLACE FUNCTION decline_invite(invite_id uuid, response_message_sid text DEFAULT NULL)
RETURNS invite_state
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    invite @schema@.linkup_invites := @schema@.invite_for_answer(invite_id);
BEGIN
    IF invite.state NOT IN ('pending', 'accepted')
       OR (invite.state = 'accepted' AND NOT EXISTS (
               SELECT FROM @schema@.linkups l WHERE l.id = invite.linkup_id AND @schema@.takes_answers(l))) THEN
        RETURN invite.state;
    END IF;
    UPDATE @schema@.linkup_invites i
    SET state = 'declined', responded_at = pg_catalog.clock_timestamp(),
        response_message_sid = coalesce(decline_invite.response_message_sid, i.response_message_sid)
    WHERE i.id = invite_id;
    UPDATE @schema@.linkup_participants p SET status = 'canceled', left_at = now()
    WHERE p.linkup_id = invite.linkup_id AND p.user_id = invite.invited_user_id AND p.status = 'confirmed';
    PERFORM @schema@.fill_places(invite.linkup_id);
    RETURN 'declined';
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION decline_invite(uuid, text) IS
$$Declines an invite, even an accepted one, until the LinkUp takes place.

The next user on the waitlist gets the place.
Arguments:
- invite_id: The invite.
- response_message_sid: Twilio's id of the text message that carried the answer.
Returns: `declined`, or the unchanged state if the invite takes no more answers.
Errors:
- 23503: The invite does not exist.
- 42501: The caller is neither the invited user nor the service.
Example:
-- As Cleo:
SELECT decline_invite(:'invite');$$;

CREATE OR REPLACE FUNCTION leave(linkup_id uuid) RETURNS invite_state
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    me     CONSTANT uuid := @schema@.current_user_id();
    invite uuid;
    linkup @schema@.linkups;
BEGIN
    SELECT i.id INTO invite FROM @schema@.linkup_invites i
    WHERE i.linkup_id = leave.linkup_id AND i.invited_user_id = me AND i.sent_at IS NOT NULL
      AND i.state IN ('pending', 'accepted');
    IF FOUND THEN
        RETURN @schema@.decline_invite(invite);
    ELSIF EXISTS (SELECT FROM @schema@.linkups l WHERE l.id = leave.linkup_id AND l.initiator_user_id = me) THEN
        RAISE EXCEPTION 'you initiated LinkUp %', linkup_id
            USING ERRCODE = 'check_violation', HINT = 'Call cancel(linkup_id, reason).';
    ELSIF EXISTS (SELECT FROM @schema@.linkup_participants p
                  WHERE p.linkup_id = leave.linkup_id AND p.user_id = me AND p.status <> 'canceled') THEN
        -- A participant whom the service added has no invite to decline.
        SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.id = leave.linkup_id FOR NO KEY UPDATE;
        IF NOT @schema@.takes_answers(linkup) THEN
            RETURN 'accepted';
        END IF;
        UPDATE @schema@.linkup_participants p SET status = 'canceled', left_at = now()
        WHERE p.linkup_id = linkup.id AND p.user_id = me AND p.status = 'confirmed';
        RETURN 'declined';
    END IF;
    RAISE EXCEPTION 'you do not take part in LinkUp %', linkup_id
        USING ERRCODE = 'insufficient_privilege', HINT = 'Pass the id of a LinkUp that you have accepted.';
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION leave(uuid) IS
$$Takes the caller out of a LinkUp or off its waitlist, as `decline_invite` does.
Arguments:
- linkup_id: The LinkUp.
Returns: `declined`, or `accepted` if it is too late to leave.
Errors:
- 23514: The caller is the initiator.
- 42501: The caller does not take part.
Example:
-- As Ben:
SELECT leave(:'walk');$$;
GRANT EXECUTE ON FUNCTION accept_invite(uuid, text, text), decline_invite(uuid, text), leave(uuid)
    TO authenticated, service_role;

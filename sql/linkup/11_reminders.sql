-- Messages that the database adds to linkup_reminders, and the reminders of a LinkUp that moves.

CREATE OR REPLACE FUNCTION notice_types() RETURNS text[]
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN '{moved, moved_up, place_offered, place_canceled, participant_left, canceled, expired, waitlist_closed}'::text[];
END;
$$;
COMMENT ON FUNCTION notice_types() IS
    'Returns the types of the reminders that the database adds, which are due at once. Immutable. For triggers.';

CREATE OR REPLACE FUNCTION remind(linkup_id uuid, user_id uuid, reminder_type text, about uuid)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.linkup_reminders AS r (linkup_id, user_id, reminder_type, scheduled_for, idempotency_key)
    SELECT remind.linkup_id, remind.user_id, remind.reminder_type, now(),
           concat_ws(':', remind.reminder_type, remind.about, pg_current_xact_id(), remind.user_id)
    WHERE NOT @schema@.is_removed(remind.user_id)
    ON CONFLICT (idempotency_key) DO UPDATE SET status = 'pending' WHERE r.status = 'failed';
END;
$$;
COMMENT ON FUNCTION remind(uuid, uuid, text, uuid) IS
    'Adds a message for the service to send now, except to a removed user. user_id: the recipient, NULL for the group; about: an invite, a participant or a LinkUp. Volatile. For triggers and functions.';

CREATE OR REPLACE FUNCTION drop_reminders(linkup_id uuid, user_id uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.linkup_reminders r SET status = 'failed'
    WHERE r.user_id = drop_reminders.user_id AND r.status = 'pending'
      AND r.linkup_id = coalesce(drop_reminders.linkup_id, r.linkup_id)
      -- A caller with a lock on the user must not wait for a transaction that holds the LinkUp: see fill_places.
      AND EXISTS (SELECT FROM @schema@.linkup_reminders f WHERE f.id = r.id FOR NO KEY UPDATE SKIP LOCKED);
END;
$$;
COMMENT ON FUNCTION drop_reminders(uuid, uuid) IS
    'Ends the pending reminders of a user. linkup_id: NULL for all LinkUps. Volatile. For triggers and functions.';

CREATE OR REPLACE FUNCTION follow_ended_invite() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- close_linkup handles the reminders of a LinkUp that has ended.
    PERFORM @schema@.drop_reminders(l.id, NEW.invited_user_id) FROM @schema@.linkups l
    WHERE l.id = NEW.linkup_id AND l.state IN ('broadcasting', 'locked');
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_ended_invite() IS
    'Trigger: ends the pending reminders of a person whose invite has ended.';
CREATE OR REPLACE TRIGGER linkup_invites_follow_end AFTER UPDATE OF state ON linkup_invites
    FOR EACH ROW
    WHEN (OLD.state IN ('pending', 'accepted') AND NEW.state NOT IN ('pending', 'accepted'))
    EXECUTE FUNCTION follow_ended_invite();

CREATE OR REPLACE FUNCTION follow_move() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
BEGIN
    IF NEW.event_time IS DISTINCT FROM OLD.event_time THEN
        IF isfinite(OLD.event_time) AND isfinite(NEW.event_time) THEN
            UPDATE @schema@.linkup_reminders r SET scheduled_for = r.scheduled_for + (NEW.event_time - OLD.event_time)
            WHERE r.linkup_id = NEW.id AND r.status = 'pending' AND r.reminder_type <> ALL (@schema@.notice_types());
        END IF;
        UPDATE @schema@.linkup_invites i SET expires_at = @schema@.offer_ends_at(NEW)
        WHERE i.linkup_id = NEW.id AND i.state = 'pending' AND i.offered_at IS NOT NULL
          AND i.expires_at > @schema@.offer_ends_at(NEW);
        -- Without an open window, a LinkUp that moves to the past does not pass for an import.
        UPDATE @schema@.linkups l SET acceptance_window_ends_at = now()
        WHERE l.id = NEW.id AND l.state = 'broadcasting' AND l.event_time <= now() AND l.acceptance_window_ends_at > now();
    END IF;
    IF NEW.state <> 'draft' AND coalesce(NEW.event_time > now(), true) THEN
        -- follow_block misses a LinkUp that was over or not yet committed at the time of the block.
        PERFORM @private@.remove_guest(g.linkup_id, g.user_id) FROM @private@.expected_guests g
        JOIN @schema@.user_blocks b ON b.blocker_user_id = g.initiator_user_id AND b.blocked_user_id = g.user_id
        WHERE g.linkup_id = NEW.id;
        UPDATE @schema@.linkup_reminders r SET status = 'failed'
        WHERE r.linkup_id = NEW.id AND r.status = 'pending' AND r.reminder_type = 'moved';
        PERFORM @schema@.remind(NEW.id, told.user_id, 'moved', NEW.id)
        FROM (SELECT unnest(@schema@.present_user_ids(NEW.id))
              UNION SELECT i.invited_user_id FROM @schema@.linkup_invites i
                    WHERE i.linkup_id = NEW.id AND i.state = 'pending' AND i.waitlisted_at IS NOT NULL) AS told (user_id);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_move() IS
    'Trigger: tells the people who come or wait of another time or venue (moved), in place of an unsent such message. Pending reminders and offers follow the new time.';
CREATE OR REPLACE TRIGGER linkups_follow_move AFTER UPDATE OF event_time, venue ON linkups
    FOR EACH ROW WHEN (NEW.state IN ('draft', 'broadcasting', 'locked')
                       AND (OLD.event_time, OLD.venue) IS DISTINCT FROM (NEW.event_time, NEW.venue))
    EXECUTE FUNCTION follow_move();

CREATE OR REPLACE FUNCTION @private@.is_outdated(reminder linkup_reminders, at timestamptz)
RETURNS boolean
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
#variable_conflict use_variable
BEGIN
    -- News that a place is lost stays true. A reminder that is scheduled after the meeting, as for feedback, stays too.
    RETURN @schema@.is_removed(reminder.user_id) OR EXISTS (
        SELECT FROM @schema@.linkups l
        WHERE l.id = reminder.linkup_id AND l.event_time <= at
          AND reminder.reminder_type NOT IN ('canceled', 'expired', 'place_canceled', 'waitlist_closed')
          AND (reminder.scheduled_for < l.event_time OR reminder.reminder_type = ANY (@schema@.notice_types())))
        OR (reminder.reminder_type = 'place_offered' AND EXISTS (
            SELECT FROM @schema@.linkup_invites i
            WHERE i.linkup_id = reminder.linkup_id AND i.invited_user_id = reminder.user_id AND i.expires_at <= at));
END;
$$;
COMMENT ON FUNCTION @private@.is_outdated(linkup_reminders, timestamptz) IS
    'Internal. Checks whether an unsent reminder has lost its point: its meeting has begun, its offer has lapsed, or its recipient is removed. Stable.';

CREATE OR REPLACE FUNCTION due_reminders(how_many int, at timestamptz DEFAULT now())
RETURNS SETOF linkup_reminders
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.require_confirmed_rows();
    SELECT r.* FROM @schema@.linkup_reminders r
    WHERE r.status = 'pending' AND r.scheduled_for <= due_reminders.at AND NOT @private@.is_outdated(r.*, due_reminders.at)
    ORDER BY r.scheduled_for, r.id LIMIT due_reminders.how_many;
$$;
COMMENT ON FUNCTION due_reminders(int, timestamptz) IS
$$Returns the reminders to send, oldest first.

It leaves out a reminder whose meeting has begun, whose offer has lapsed, or whose recipient is removed. It claims nothing: queue each
reminder with `enqueue_sms` under its `idempotency_key`, then set `status` and `sent_at`.
Arguments:
- how_many: The most rows to return.
- at: The time that counts as the present.
Errors:
- 2201W: `how_many` is negative.
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT state FROM cancel(:'walk');
SELECT DISTINCT reminder_type FROM due_reminders(100);$$;
GRANT EXECUTE ON FUNCTION due_reminders(int, timestamptz) TO service_role;

CREATE OR REPLACE FUNCTION @private@.fail_reminders(ids uuid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off
SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    UPDATE @schema@.linkup_reminders r SET status = 'failed' WHERE r.id = ANY (fail_reminders.ids);
END;
$$;
COMMENT ON FUNCTION @private@.fail_reminders(uuid[]) IS
    'Internal. Marks these reminders as failed. Volatile.';

-- Reads the locked LinkUps by their index, because the completed ones grow without end.
CREATE OR REPLACE FUNCTION @private@.drop_outdated_reminders(completed_id uuid, at timestamptz)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET enable_seqscan = off
SET plan_cache_mode = force_generic_plan AS $$
#variable_conflict use_variable
DECLARE
    linkup_ids CONSTANT uuid[] := CASE WHEN completed_id IS NOT NULL THEN ARRAY[completed_id]
        ELSE ARRAY(SELECT l.id FROM @schema@.linkups l WHERE l.state = 'locked' AND l.event_time <= at) END;
    outdated   CONSTANT uuid[] := ARRAY(
        SELECT r.id FROM @schema@.linkup_reminders r
        WHERE r.linkup_id = ANY (linkup_ids) AND r.status = 'pending' AND @private@.is_outdated(r.*, at) FOR NO KEY UPDATE SKIP LOCKED);
BEGIN
    IF completed_id IS NULL THEN
        PERFORM @private@.run_step('fail outdated reminders', $step$SELECT @private@.fail_reminders($1)$step$, outdated, at);
    ELSE
        PERFORM @private@.fail_reminders(outdated);
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.drop_outdated_reminders(uuid, timestamptz) IS
    'Internal. Fails the reminders that due_reminders leaves out, for workers that read the table. completed_id: one LinkUp; NULL for the locked ones that have begun. Volatile.';

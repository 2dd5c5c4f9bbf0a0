-- Free places: the waitlist, replacements, and the removal of people on hold.

CREATE OR REPLACE FUNCTION is_over(linkup linkups, at timestamptz DEFAULT now()) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF linkup.event_time IS NULL OR linkup.event_time > at THEN
        RETURN false;
    END IF;
    -- A LinkUp that was drafted after its time is an import. The service enters its answers within the window.
    RETURN NOT (linkup.event_time < linkup.created_at AND linkup.locked_at IS NULL
                AND coalesce(linkup.acceptance_window_ends_at > at, true) AND @schema@.is_service());
END;
$$;
COMMENT ON FUNCTION is_over(linkups, timestamptz) IS
    'Checks whether the time of a LinkUp has passed, so that it gives no more places. Stable. For other functions.';

CREATE OR REPLACE FUNCTION takes_answers(linkup linkups) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN linkup.state IN ('broadcasting', 'locked') AND NOT @schema@.is_over(linkup);
END;
$$;
COMMENT ON FUNCTION takes_answers(linkups) IS
    'Returns whether people can join or leave a LinkUp: from the broadcast until it takes place. Stable.';

CREATE OR REPLACE FUNCTION is_waiting(invite linkup_invites) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN invite.state = 'pending' AND invite.waitlisted_at IS NOT NULL AND invite.offered_at IS NULL;
END;
$$;
COMMENT ON FUNCTION is_waiting(linkup_invites) IS
    'Returns whether the invited person is on the waitlist. Immutable.';

CREATE OR REPLACE FUNCTION offer_ends_at(linkup linkups) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN LEAST(now() + pg_catalog.make_interval(hours => community_core.linkup_setting('offer_hours')), linkup.event_time,
                 CASE WHEN linkup.event_time < now() + interval '10 minutes' THEN now() + interval '5 minutes'
                      WHEN pg_catalog.isfinite(linkup.event_time) THEN now() + (linkup.event_time - now()) / 2 END);
END;
$$;
COMMENT ON FUNCTION offer_ends_at(linkups) IS
    'Returns until when a place offered now is kept: setting community_core.linkup_offer_hours, at most half of the time until the LinkUp takes place, which leaves time for the next person. Stable.';

CREATE OR REPLACE FUNCTION free_places(linkup linkups, invite_id uuid DEFAULT NULL) RETURNS bigint
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (
        SELECT linkup.max_size - pg_catalog.cardinality(@schema@.present_user_ids(linkup.id)) - pg_catalog.count(*)
        FROM @schema@.linkup_invites i
        WHERE i.linkup_id = linkup.id AND i.state = 'pending' AND i.offered_at IS NOT NULL AND i.expires_at > now()
          AND i.id IS DISTINCT FROM invite_id);
END;
$$;
COMMENT ON FUNCTION free_places(linkups, uuid) IS
    'Returns how many places of a LinkUp are neither taken nor offered to the waitlist. invite_id: an invite whose own offer does not count. Stable. For the functions that give places.';

CREATE OR REPLACE FUNCTION fill_places(linkup_id uuid) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups;
    invite @schema@.linkup_invites;
    given  bigint := 0;
BEGIN
    -- Callers with a lock on a user must not wait for one on a LinkUp; expire_due() comes back to what they skip.
    SELECT l.* INTO linkup FROM @schema@.linkups l
    WHERE l.id = fill_places.linkup_id AND @schema@.takes_answers(l) FOR NO KEY UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    FOR invite IN
        SELECT i.* FROM @schema@.linkup_invites i
        WHERE i.linkup_id = linkup.id AND i.state = 'pending' AND i.waitlisted_at IS NOT NULL AND i.offered_at IS NULL
        ORDER BY i.waitlisted_at, i.id
    LOOP
        EXIT WHEN @schema@.free_places(linkup) < 1;
        CONTINUE WHEN @schema@.invite_filters(invite.invited_user_id, linkup.region_id,
                          @schema@.present_user_ids(linkup.id)) -> 'failed' <> '[]';
        -- Before the lock a yes still counts; after it plans may have changed, so the person is asked again.
        IF linkup.state = 'broadcasting' THEN
            UPDATE @schema@.linkup_invites i SET state = 'accepted' WHERE i.id = invite.id;
            PERFORM @schema@.remind(linkup.id, invite.invited_user_id, 'moved_up', invite.id);
        ELSE
            UPDATE @schema@.linkup_invites i
            SET offered_at = now(), sent_at = now(), expires_at = @schema@.offer_ends_at(linkup) WHERE i.id = invite.id;
            PERFORM @schema@.remind(linkup.id, invite.invited_user_id, 'place_offered', invite.id);
        END IF;
        given := given + 1;
    END LOOP;
    RETURN given;
END;
$$;
COMMENT ON FUNCTION fill_places(uuid) IS
    'Gives free places to the waitlist, first come first served: before the lock at once, after it as an offer. People who fail a filter keep their position. Returns how many places. Volatile. For the functions that free places.';

CREATE OR REPLACE FUNCTION follow_departure() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups;
BEGIN
    SELECT l.* INTO linkup FROM @schema@.linkups l
    WHERE l.id = NEW.linkup_id AND l.state = 'locked' AND @schema@.takes_answers(l);
    IF FOUND THEN
        UPDATE @schema@.linkup_invites i
        SET state = 'closed', closed_at = now(),
            explainability = pg_catalog.jsonb_build_object('filters', @schema@.invite_filters(NEW.user_id, linkup.region_id, '{}'))
        WHERE i.linkup_id = NEW.linkup_id AND i.invited_user_id = NEW.user_id AND i.state = 'accepted';
        PERFORM @schema@.drop_reminders(NEW.linkup_id, NEW.user_id);
        IF NEW.user_id IS DISTINCT FROM @schema@.current_user_id() AND NOT EXISTS (
            SELECT FROM @schema@.linkup_invites i
            WHERE i.linkup_id = NEW.linkup_id AND i.invited_user_id = NEW.user_id AND i.state = 'declined') THEN
            PERFORM @schema@.remind(NEW.linkup_id, NEW.user_id, 'place_canceled', NEW.id);
        END IF;
        PERFORM @schema@.remind(NEW.linkup_id, linkup.initiator_user_id, 'participant_left', NEW.id);
        PERFORM @schema@.fill_places(NEW.linkup_id);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_departure() IS
    'Trigger: when a participant of a locked LinkUp is canceled, tells the initiator and a participant who did not ask for it, without a reason, and offers the place to the waitlist.';
CREATE OR REPLACE TRIGGER linkup_participants_follow_departure
    AFTER UPDATE OF status ON linkup_participants
    FOR EACH ROW WHEN (OLD.status = 'confirmed' AND NEW.status = 'canceled')
    EXECUTE FUNCTION follow_departure();

CREATE OR REPLACE FUNCTION follow_size() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person    uuid;
    confirmed integer;
BEGIN
    IF NEW.max_size > OLD.max_size THEN
        PERFORM @schema@.fill_places(NEW.id);
        RETURN NULL;
    END IF;
    confirmed := pg_catalog.cardinality(@schema@.present_user_ids(NEW.id));
    IF NEW.state IN ('broadcasting', 'locked') AND confirmed > NEW.max_size THEN
        RAISE EXCEPTION 'cannot lower max_size of LinkUp % to %: % people have a place', NEW.id, NEW.max_size, confirmed
            USING ERRCODE = 'check_violation', HINT = pg_catalog.format('Choose a max_size of at least %s.', confirmed);
    END IF;
    FOR person IN
        UPDATE @schema@.linkup_invites i SET offered_at = NULL
        WHERE i.id = ANY (ARRAY(
            SELECT o.id FROM @schema@.linkup_invites o
            WHERE o.linkup_id = NEW.id AND o.state = 'pending' AND o.offered_at IS NOT NULL AND o.expires_at > now()
            ORDER BY o.offered_at DESC, o.waitlisted_at DESC, o.id DESC LIMIT greatest(-@schema@.free_places(NEW), 0)))
        RETURNING i.invited_user_id
    LOOP
        -- Other news, such as a move, still concerns a person who waits. One who has heard of the offer hears of its end.
        UPDATE @schema@.linkup_reminders r SET status = 'failed'
        WHERE r.linkup_id = NEW.id AND r.user_id = person AND r.status = 'pending' AND r.reminder_type = 'place_offered';
        IF NOT FOUND THEN
            PERFORM @schema@.remind(NEW.id, person, 'place_canceled', NEW.id);
        END IF;
    END LOOP;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_size() IS
    'Trigger: a larger LinkUp gives its new places to the waitlist. A smaller one takes back its newest offers, whose people wait again in their old order. max_size cannot fall below the number of people who have a place (23514).';
CREATE OR REPLACE TRIGGER linkups_follow_size AFTER UPDATE OF max_size ON linkups
    FOR EACH ROW WHEN (NEW.max_size <> OLD.max_size) EXECUTE FUNCTION follow_size();

CREATE OR REPLACE FUNCTION admit_participant() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups;
    failed jsonb;
BEGIN
    IF @schema@.acts_as_owner(TG_RELID) THEN
        RETURN NEW;
    END IF;
    SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.id = NEW.linkup_id FOR NO KEY UPDATE;
    IF TG_OP = 'INSERT' THEN
        -- A row whose key is taken is never inserted: see admit_linkup.
        PERFORM FROM @schema@.linkup_participants p
        WHERE p.id = NEW.id OR (p.linkup_id = NEW.linkup_id AND p.user_id = NEW.user_id) FOR KEY SHARE;
        IF FOUND THEN
            RETURN NEW;
        END IF;
    END IF;
    IF linkup.locked_at IS NULL THEN
        RAISE EXCEPTION 'LinkUp % is not locked', NEW.linkup_id
            USING ERRCODE = 'check_violation', HINT = 'Call lock_linkup: it adds the people who accepted.';
    -- An earlier event_time marks an import: see is_over.
    ELSIF NEW.status = 'confirmed' AND (linkup.state = 'canceled' OR linkup.event_time BETWEEN linkup.created_at AND now()) THEN
        RAISE EXCEPTION 'LinkUp % is over or canceled', linkup.id
            USING ERRCODE = 'check_violation', HINT = 'Record a person who came with the status attended.';
    ELSIF pg_catalog.cardinality(@schema@.present_user_ids(linkup.id)) >= linkup.max_size THEN
        RAISE EXCEPTION 'LinkUp % is full', linkup.id
            USING ERRCODE = 'check_violation', HINT = 'Cancel a participant first, or raise max_size.';
    END IF;
    -- Waits for a concurrent deletion of the user: see lock_for_deletion.
    PERFORM FROM @schema@.users u WHERE u.id = NEW.user_id FOR KEY SHARE;
    failed := @schema@.invite_filters(NEW.user_id, linkup.region_id, @schema@.present_user_ids(linkup.id)) -> 'failed';
    IF failed <> '[]' THEN
        RAISE EXCEPTION 'user % may not take part in LinkUp %', NEW.user_id, linkup.id
            USING ERRCODE = 'check_violation', HINT = pg_catalog.format('Check these filters of the user: %s.', failed);
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION admit_participant() IS
    'Trigger: the service adds a participant only to a locked LinkUp with a free place, and only one who passes the filters (23514).';
CREATE OR REPLACE TRIGGER linkup_participants_admit BEFORE INSERT ON linkup_participants
    FOR EACH ROW EXECUTE FUNCTION admit_participant();
CREATE OR REPLACE TRIGGER linkup_participants_readmit BEFORE UPDATE OF status ON linkup_participants
    FOR EACH ROW WHEN (OLD.status = 'canceled' AND NEW.status = 'confirmed')
    EXECUTE FUNCTION admit_participant();

CREATE OR REPLACE FUNCTION is_removed(user_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.objections('stay', user_id) <> '{}';
END;
$$;
COMMENT ON FUNCTION is_removed(uuid) IS
    'Returns whether a user is suspended, deleted, under a hard hold or without a required consent, and so neither meets people nor exchanges contacts. Stable. For triggers and jobs.';

CREATE OR REPLACE FUNCTION remove_from_linkups(user_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    own  uuid;
    held record;
BEGIN
    FOR own IN
        SELECT l.id FROM @schema@.linkups l
        WHERE l.initiator_user_id = remove_from_linkups.user_id AND @schema@.takes_answers(l)
        ORDER BY l.id FOR NO KEY UPDATE SKIP LOCKED
    LOOP
        PERFORM @schema@.cancel_without_initiator(own);
    END LOOP;
    UPDATE @schema@.linkup_participants p SET status = 'canceled', left_at = now()
    FROM @schema@.linkups l
    WHERE l.id = p.linkup_id AND p.user_id = remove_from_linkups.user_id AND p.role = 'participant'
      AND p.status = 'confirmed' AND l.state = 'locked' AND @schema@.takes_answers(l);
    -- An open invite shows the venue, and may hold a place or wait for one. SKIP LOCKED: see fill_places.
    FOR held IN
        SELECT i.id, i.linkup_id, l.region_id FROM @schema@.linkups l JOIN @schema@.linkup_invites i ON i.linkup_id = l.id
        WHERE i.invited_user_id = remove_from_linkups.user_id
          AND (i.state = 'accepted' AND l.state = 'broadcasting' OR i.state = 'pending' AND i.sent_at IS NOT NULL)
        ORDER BY l.id FOR NO KEY UPDATE OF l, i SKIP LOCKED
    LOOP
        UPDATE @schema@.linkup_invites i
        SET state = 'closed', closed_at = now(), explainability = pg_catalog.jsonb_build_object(
            'filters', @schema@.invite_filters(i.invited_user_id, held.region_id, @schema@.present_user_ids(held.linkup_id)))
        WHERE i.id = held.id;
        PERFORM @schema@.fill_places(held.linkup_id);
    END LOOP;
    PERFORM @schema@.drop_reminders(NULL, remove_from_linkups.user_id);
END;
$$;
COMMENT ON FUNCTION remove_from_linkups(uuid) IS
    'Takes a user out of the LinkUps that have not taken place and off their waitlists, and cancels those that the user has broadcast. Volatile. For safety.';

CREATE OR REPLACE FUNCTION follow_safety() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person CONSTANT uuid := coalesce(pg_catalog.to_jsonb(NEW) ->> 'user_id', NEW.id::text)::uuid;
BEGIN
    IF TG_TABLE_NAME = 'safety_holds' THEN
        -- A write, not only a lock: see announce_block.
        UPDATE @schema@.users u SET suspended_at = u.suspended_at WHERE u.id = person;
    END IF;
    IF @schema@.is_removed(person) THEN
        PERFORM @schema@.remove_from_linkups(person);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_safety() IS
    'Trigger: a suspension, a hard hold and a withdrawn consent take the user out of the LinkUps that have not taken place.';
CREATE OR REPLACE TRIGGER users_follow_safety AFTER UPDATE OF state ON users
    FOR EACH ROW WHEN (NEW.state = 'suspended' AND OLD.state <> 'suspended')
    EXECUTE FUNCTION follow_safety();
CREATE OR REPLACE TRIGGER users_follow_consent
    AFTER UPDATE OF age_consent, terms_consent, privacy_consent ON users FOR EACH ROW
    WHEN (OLD.age_consent > NEW.age_consent OR OLD.terms_consent > NEW.terms_consent
          OR OLD.privacy_consent > NEW.privacy_consent)
    EXECUTE FUNCTION follow_safety();
CREATE OR REPLACE TRIGGER safety_holds_follow_safety AFTER INSERT OR UPDATE ON safety_holds
    FOR EACH ROW WHEN (NEW.state = 'hard_hold') EXECUTE FUNCTION follow_safety();

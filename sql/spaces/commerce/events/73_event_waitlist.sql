-- The waitlist of a full event, and the release of places that were not paid or taken in time.

CREATE TABLE event_waitlist (
    id          uuid        NOT NULL DEFAULT uuid_v7(),
    event_id    uuid        NOT NULL,
    profile_id  uuid        NOT NULL,
    status      text        NOT NULL DEFAULT 'waiting',
    notified_at timestamptz,
    created_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT event_waitlist_pkey PRIMARY KEY (id),
    CONSTRAINT event_waitlist_event_id_fkey
        FOREIGN KEY (event_id) REFERENCES events (id) ON DELETE CASCADE,
    CONSTRAINT event_waitlist_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT event_waitlist_status_check CHECK (
        status IN ('waiting', 'offered', 'accepted', 'expired', 'left', 'closed')),
    CONSTRAINT event_waitlist_notified_at_check
        CHECK (status NOT IN ('offered', 'accepted', 'expired') OR notified_at IS NOT NULL)
);
COMMENT ON TABLE event_waitlist IS
    'People who wait for a place, in the order of the ids. offered: a ticket is reserved for the person, who books it or lets it expire. People see their own entry, moderators see all.';
COMMENT ON COLUMN event_waitlist.notified_at IS 'The time at which the person was offered a place.';
CREATE INDEX event_waitlist_event_id_idx ON event_waitlist (event_id, id) WHERE status = 'waiting';
CREATE UNIQUE INDEX event_waitlist_live_key ON event_waitlist (event_id, profile_id)
    WHERE status IN ('waiting', 'offered');
CREATE INDEX event_waitlist_all_idx ON event_waitlist (event_id);
CREATE INDEX event_waitlist_profile_id_idx ON event_waitlist (profile_id);
CREATE INDEX event_waitlist_created_at_idx ON event_waitlist (created_at)
    WHERE status NOT IN ('waiting', 'offered');
CREATE INDEX event_waitlist_open_created_at_idx ON event_waitlist (created_at)
    WHERE status IN ('waiting', 'offered');

CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON event_waitlist FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');
CREATE POLICY event_waitlist_select_party ON event_waitlist
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR event_id = ANY (ARRAY(SELECT moderated_event_ids())));

CREATE OR REPLACE FUNCTION @private@.offer_ends_at(event events) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    longest  CONSTANT interval := make_interval(hours => community_core.spaces_setting('waitlist_hours'));
    deadline CONSTANT timestamptz := least(CASE WHEN event.start_at > now() THEN event.start_at END, event.end_at, now() + 2 * longest);
BEGIN
    RETURN least(deadline, now() + greatest((deadline - now()) / 2, interval '5 minutes'));
END;
$$;
COMMENT ON FUNCTION @private@.offer_ends_at(events) IS
    'Returns until when a place offered now is kept: community_core.spaces_waitlist_hours, at most half of the time until the event begins, or ends if it has begun. Stable. For other functions.';

CREATE OR REPLACE FUNCTION offer_free_places(event_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    event    @schema@.events;
    next     @schema@.event_waitlist;
    reserved @schema@.event_tickets;
BEGIN
    SELECT e.* INTO event FROM @schema@.events e
    WHERE e.id = offer_free_places.event_id AND e.status = 'published' AND e.end_at > now()
      AND EXISTS (SELECT FROM @schema@.event_waitlist w WHERE w.event_id = e.id AND w.status = 'waiting');
    WHILE event.id IS NOT NULL AND @schema@.has_free_place(event.id) LOOP
        BEGIN
            UPDATE @schema@.event_waitlist w SET status = 'offered', notified_at = now()
            WHERE w.id = (SELECT f.id FROM @schema@.event_waitlist f
                          WHERE f.event_id = event.id AND f.status = 'waiting'
                            -- A moderator may have given this person a ticket directly.
                            AND NOT EXISTS (SELECT FROM @schema@.event_tickets t
                                            WHERE t.event_id = event.id AND t.profile_id = f.profile_id AND t.status <> 'cancelled')
                            AND @private@.has_access(f.profile_id, event.space_id) AND NOT @private@.is_closed_account(f.profile_id)
                          ORDER BY f.id LIMIT 1)
            RETURNING w.* INTO next;
            EXIT WHEN NOT FOUND;
            INSERT INTO @schema@.event_tickets AS t (event_id, profile_id, price, status, reserved_until)
            VALUES (event.id, next.profile_id, event.price, 'reserved', @private@.offer_ends_at(event))
            RETURNING t.* INTO reserved;
        EXCEPTION WHEN integrity_constraint_violation THEN
            @raise_without_row@;
        END;
        PERFORM @schema@.notify(next.profile_id, 'event.place_offered',
            pg_catalog.jsonb_build_object('event_id', event.id, 'title', event.title, 'reserved_until', reserved.reserved_until),
            event.space_id);
    END LOOP;
END;
$$;
COMMENT ON FUNCTION offer_free_places(uuid) IS
    'Reserves the free places of an event for the first people on its waitlist who have access. The caller has locked the event. Volatile. For other functions.';

-- The trigger is on events, where the counter updates places_taken. So it covers every way in which
-- a place becomes free: a cancelled or deleted ticket, an expired reservation, a deleted account,
-- or a higher capacity.
CREATE OR REPLACE FUNCTION offer_places() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_TABLE_NAME = 'events' THEN
        PERFORM @schema@.offer_free_places(NEW.id);
    ELSE
        -- A booking locks the event before the type, so waiting could deadlock. The next booking or release_places catches up.
        PERFORM FROM @schema@.events e WHERE e.id = coalesce(NEW.event_id, OLD.event_id) FOR NO KEY UPDATE SKIP LOCKED;
        IF FOUND THEN
            PERFORM @private@.take_back_offers(coalesce(NEW.event_id, OLD.event_id));
            PERFORM @schema@.offer_free_places(coalesce(NEW.event_id, OLD.event_id));
        END IF;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION offer_places() IS
    'Trigger: places of a published event that got free are kept for the first of its waitlist, for the setting community_core.spaces_waitlist_hours, and they are told. Fewer places of the ticket types take offers back.';
CREATE OR REPLACE TRIGGER events_offer_places
    AFTER UPDATE OF places_taken, capacity ON events FOR EACH ROW
    WHEN (NEW.status = 'published' AND NEW.end_at > now()
          AND ((NEW.capacity IS NULL AND OLD.capacity IS NOT NULL)
               OR NEW.places_taken < OLD.places_taken
               OR NEW.capacity - NEW.places_taken > OLD.capacity - OLD.places_taken))
    EXECUTE FUNCTION offer_places();
CREATE OR REPLACE TRIGGER event_ticket_types_offer_places
    AFTER INSERT OR UPDATE OF capacity OR DELETE ON event_ticket_types FOR EACH ROW
    EXECUTE FUNCTION offer_places();

CREATE OR REPLACE FUNCTION settle_offer() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.event_waitlist w
    SET status = CASE WHEN NEW.status IN ('unpaid', 'booked') THEN 'accepted' WHEN OLD.reserved_until <= now() THEN 'expired' ELSE 'left' END
    WHERE w.event_id = OLD.event_id AND w.profile_id = OLD.profile_id AND w.status = 'offered';
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION settle_offer() IS
    'Trigger: with a reserved ticket its entry of the waitlist is accepted, expired or left.';
CREATE OR REPLACE TRIGGER event_tickets_settle_offer
    AFTER UPDATE OF status ON event_tickets FOR EACH ROW
    WHEN (OLD.status = 'reserved' AND NEW.status <> 'reserved')
    EXECUTE FUNCTION settle_offer();
CREATE OR REPLACE TRIGGER event_tickets_settle_offer_on_delete
    AFTER DELETE ON event_tickets FOR EACH ROW WHEN (OLD.status = 'reserved')
    EXECUTE FUNCTION settle_offer();

-- Locks the events in the order of their ids before it changes tickets. The other functions use the
-- same order, which prevents deadlocks.
CREATE OR REPLACE FUNCTION give_places_back() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.events e
    WHERE e.end_at > now() AND e.id IN (SELECT t.event_id FROM @schema@.event_tickets t
                                        WHERE t.profile_id = OLD.id AND t.status <> 'cancelled')
    ORDER BY e.id FOR NO KEY UPDATE;
    UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL
    WHERE t.profile_id = OLD.id AND t.status <> 'cancelled' AND NOT t.attended AND t.event_end_at > now();
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION give_places_back() IS
    'Trigger: cancels the places of a deleted person at coming events.';
CREATE OR REPLACE TRIGGER profiles_give_places_back
    BEFORE DELETE ON profiles FOR EACH ROW EXECUTE FUNCTION give_places_back();

CREATE OR REPLACE FUNCTION join_waitlist(event_id uuid) RETURNS event_waitlist
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    event CONSTANT @schema@.events := @schema@.open_event(event_id);
    entry @schema@.event_waitlist;
BEGIN
    IF @schema@.has_free_place(event.id) THEN
        RAISE EXCEPTION 'event % has places left', event.id
            USING ERRCODE = 'check_violation', HINT = 'Call book_ticket.';
    ELSIF EXISTS (SELECT FROM @schema@.event_tickets t
                  WHERE t.event_id = event.id AND t.profile_id = auth.uid() AND t.status <> 'cancelled') THEN
        RAISE EXCEPTION 'you already have a place at event %', event.id
            USING ERRCODE = 'unique_violation', HINT = 'If it is reserved, call book_ticket.';
    END IF;
    INSERT INTO @schema@.event_waitlist AS w (event_id, profile_id) VALUES (event.id, auth.uid())
    ON CONFLICT (event_id, profile_id) WHERE status IN ('waiting', 'offered') DO NOTHING RETURNING w.* INTO entry;
    IF NOT FOUND THEN
        SELECT w.* INTO entry FROM @schema@.event_waitlist w
        WHERE w.event_id = event.id AND w.profile_id = auth.uid() AND w.status IN ('waiting', 'offered');
    END IF;
    RETURN entry;
END;
$$;
COMMENT ON FUNCTION join_waitlist(uuid) IS
$$Puts the caller at the end of a full event's waitlist, and returns the entry.

A caller who is already waiting keeps the position.
Arguments:
- event_id: The event.
Errors:
- 23505: The caller has a ticket.
- 23514: The event has free places, or is over.
- 42501: The event does not exist or is a draft, or the caller may not take part.
Example:
-- As Cleo:
SELECT status FROM join_waitlist(:'event');$$;
GRANT EXECUTE ON FUNCTION join_waitlist(uuid) TO authenticated;

CREATE OR REPLACE FUNCTION leave_waitlist(event_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    PERFORM FROM @schema@.events e WHERE e.id = leave_waitlist.event_id FOR NO KEY UPDATE;
    UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL
    WHERE t.event_id = leave_waitlist.event_id AND t.profile_id = auth.uid() AND t.status = 'reserved';
    IF FOUND THEN
        RETURN true;
    END IF;
    UPDATE @schema@.event_waitlist w SET status = 'left'
    WHERE w.event_id = leave_waitlist.event_id AND w.profile_id = auth.uid() AND w.status = 'waiting';
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION leave_waitlist(uuid) IS
$$Takes the caller off a waitlist, and returns whether the caller was on it.

A place that was kept for the caller passes to the next person.
Arguments:
- event_id: The event.
Errors: None.
Example:
-- As Cleo:
SELECT status FROM join_waitlist(:'event');
SELECT leave_waitlist(:'event');$$;
GRANT EXECUTE ON FUNCTION leave_waitlist(uuid) TO authenticated;

CREATE OR REPLACE FUNCTION release_places() RETURNS int
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    lapsed   uuid;
    released int := 0;
BEGIN
    FOR lapsed IN
        SELECT t.event_id FROM @schema@.event_tickets t WHERE t.reserved_until <= now()
        UNION
        SELECT e.id FROM @schema@.events e
        WHERE e.id IN (SELECT w.event_id FROM @schema@.event_waitlist w WHERE w.status = 'waiting')
          AND e.status = 'published' AND e.end_at > now() AND @schema@.has_free_place(e.id)
        UNION
        SELECT o.event_id FROM (SELECT DISTINCT w.event_id FROM @schema@.event_waitlist w WHERE w.status = 'offered' OFFSET 0) AS o
        WHERE @private@.excess_places(o.event_id) > 0
        ORDER BY 1
    LOOP
        PERFORM FROM @schema@.events e WHERE e.id = lapsed FOR NO KEY UPDATE;
        released := released + @schema@.release_reservations(lapsed);
        PERFORM @private@.take_back_offers(lapsed);
        PERFORM @schema@.offer_free_places(lapsed);
    END LOOP;
    RETURN released;
END;
$$;
COMMENT ON FUNCTION release_places() IS
$$Releases the places that were not paid or taken in time, and returns their number.

Each place is offered to the next person on the waitlist. A booking does the same for its own event. `maintain()` calls it.
Errors: None.
Example:
-- As the service:
SELECT release_places();$$;
GRANT EXECUTE ON FUNCTION release_places() TO service_role;

SELECT community_core.create_retention_policy('event_waitlist', 'created_at', '24 months', 'delete',
    condition => 'status NOT IN (''waiting'', ''offered'')')
WHERE NOT community_core.has_retention_policy('event_waitlist', 'delete_created_at');

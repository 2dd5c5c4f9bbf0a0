-- Tickets of events. A ticket is booked, held until it is paid, or reserved for the next person on
-- the waitlist.

CREATE TABLE event_tickets (
    id             uuid           NOT NULL DEFAULT gen_random_uuid(),
    event_id       uuid           NOT NULL,
    profile_id     uuid,
    ticket_type    text           NOT NULL DEFAULT 'general',
    price          numeric(20, 4) NOT NULL,
    currency       text,
    ticket_type_id uuid,
    coupon_id      uuid,
    status         text           NOT NULL DEFAULT 'booked',
    reserved_until timestamptz,
    payment_id     text,
    qr_code        text
        DEFAULT replace(gen_random_uuid()::text || gen_random_uuid()::text, '-', ''),
    checked_in_at  timestamptz,
    attended       boolean        NOT NULL DEFAULT false,
    event_end_at   timestamptz    NOT NULL,
    reminded_at    timestamptz,
    created_at     timestamptz    NOT NULL DEFAULT now(),
    updated_at     timestamptz    NOT NULL DEFAULT now(),
    CONSTRAINT event_tickets_pkey PRIMARY KEY (id),
    CONSTRAINT event_tickets_qr_code_key UNIQUE (qr_code),
    CONSTRAINT event_tickets_event_id_fkey
        FOREIGN KEY (event_id) REFERENCES events (id) ON DELETE CASCADE,
    CONSTRAINT event_tickets_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT event_tickets_ticket_type_id_fkey FOREIGN KEY (event_id, ticket_type_id)
        REFERENCES event_ticket_types (event_id, id) ON DELETE SET NULL (ticket_type_id),
    -- A payment pays one ticket.
    CONSTRAINT event_tickets_payment_id_key UNIQUE (payment_id),
    CONSTRAINT event_tickets_coupon_id_fkey FOREIGN KEY (event_id, coupon_id)
        REFERENCES event_coupons (event_id, id) ON DELETE SET NULL (coupon_id),
    CONSTRAINT event_tickets_ticket_type_check CHECK (@private@.is_visible_text(ticket_type, 50)),
    CONSTRAINT event_tickets_price_check CHECK (price >= 0 AND (price = 0 OR currency IS NOT NULL)),
    CONSTRAINT event_tickets_status_check
        CHECK (status IN ('reserved', 'unpaid', 'booked', 'cancelled')),
    CONSTRAINT event_tickets_reserved_until_check
        CHECK ((status IN ('reserved', 'unpaid')) = (reserved_until IS NOT NULL)),
    CONSTRAINT event_tickets_qr_code_check CHECK (qr_code IS NOT NULL OR profile_id IS NULL),
    CONSTRAINT event_tickets_attended_check CHECK (
        (NOT attended OR status = 'booked') AND (checked_in_at IS NULL OR attended))
);
COMMENT ON TABLE event_tickets IS
    'Places at events, seen by the holder and the moderators, made and cancelled by functions alone.';
COMMENT ON COLUMN event_tickets.profile_id IS
    'NULL once the person is deleted, or 24 months after the event.';
COMMENT ON COLUMN event_tickets.status IS
    'unpaid: held for its holder until reserved_until; booked: free or paid; reserved: kept for the next of the waitlist until reserved_until; cancelled.';
COMMENT ON COLUMN event_tickets.ticket_type IS
    'The name of the booked ticket type, or a text of the moderators.';
COMMENT ON COLUMN event_tickets.price IS
    'The price after the coupon. The application charges it and calls report_ticket_payment.';
COMMENT ON COLUMN event_tickets.payment_id IS 'The payment provider''s id of the payment.';
COMMENT ON COLUMN event_tickets.qr_code IS
    'The ticket''s secret code, with 244 random bits. check_in admits its holder once.';
COMMENT ON COLUMN event_tickets.attended IS
    'Set by check_in, or by a moderator for people who did not check in.';
COMMENT ON COLUMN event_tickets.reminded_at IS
    'The time at which its holder was reminded of the event.';
COMMENT ON COLUMN event_tickets.event_end_at IS
    'The end of the event, set by the database. Attendance is kept for 24 months from then.';
SELECT community_core.create_value_rules('event_tickets',
    '{"ticket_type": "name 50", "price": "finite"}',
    checks => '{"event_tickets_price_check": "price must be 0, or more than 0 with a currency"}');
CREATE INDEX event_tickets_taken_idx ON event_tickets (event_id, status)
    WHERE status <> 'cancelled';
CREATE UNIQUE INDEX event_tickets_live_key ON event_tickets (event_id, profile_id)
    WHERE status <> 'cancelled';
CREATE INDEX event_tickets_event_id_idx ON event_tickets (event_id);
CREATE INDEX event_tickets_profile_id_idx ON event_tickets (profile_id, status);
CREATE INDEX event_tickets_coupon_id_idx ON event_tickets (coupon_id);
CREATE INDEX event_tickets_ticket_type_id_idx ON event_tickets (ticket_type_id, event_id);
CREATE INDEX event_tickets_held_idx ON event_tickets (event_id, reserved_until)
    WHERE reserved_until IS NOT NULL;
CREATE INDEX event_tickets_reserved_until_idx ON event_tickets (reserved_until)
    WHERE reserved_until IS NOT NULL;
CREATE INDEX event_tickets_event_end_at_idx ON event_tickets (event_end_at)
    WHERE qr_code IS NOT NULL;

SELECT community_core.create_rollup('events', 'places_taken', 'count(*)', 'event_tickets',
    child_key => '{event_id}', parent_key => '{id}', filter => 'status <> ''cancelled''');
SELECT community_core.create_rollup('event_coupons', 'redemptions', 'count(*)', 'event_tickets',
    child_key => '{coupon_id}', parent_key => '{id}', filter => 'status IN (''unpaid'', ''booked'')');
SELECT community_core.create_rollup('event_ticket_types', 'places_taken', 'count(*)', 'event_tickets',
    child_key => '{ticket_type_id}', parent_key => '{id}', filter => 'status <> ''cancelled''');

CREATE POLICY event_tickets_select_party ON event_tickets
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR event_id = ANY (ARRAY(SELECT moderated_event_ids())));
CREATE POLICY event_tickets_update_moderator ON event_tickets
    FOR UPDATE TO authenticated USING (event_id = ANY (ARRAY(SELECT moderated_event_ids())));
SELECT community_core.protect_columns('event_tickets', maintained => '{updated_at}',
    server => '{event_id,profile_id,price,currency,ticket_type_id,coupon_id,reserved_until,payment_id,qr_code,checked_in_at,event_end_at,reminded_at,created_at}',
    functions => '{"status": "book_ticket(event_id) or cancel_ticket(ticket_id)"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON event_tickets FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');

CREATE OR REPLACE FUNCTION release_reservations(event_id uuid) RETURNS int
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    released int;
BEGIN
    -- An UPDATE of no rows still fires the statement triggers.
    PERFORM FROM @schema@.event_tickets t WHERE t.event_id = release_reservations.event_id AND t.reserved_until <= now();
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    BEGIN
        UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL
        WHERE t.event_id = release_reservations.event_id AND t.reserved_until <= now();
        GET DIAGNOSTICS released = ROW_COUNT;
    EXCEPTION WHEN integrity_constraint_violation THEN
        @raise_without_row@;
    END;
    RETURN released;
END;
$$;
COMMENT ON FUNCTION release_reservations(uuid) IS
    'Releases the places of an event that were not paid or taken in time; the caller has locked the event. Returns how many. Volatile. For other functions.';

CREATE OR REPLACE FUNCTION has_free_place(event_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    places bigint;
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.events e
                   WHERE e.id = has_free_place.event_id AND (e.capacity IS NULL OR e.places_taken < e.capacity)) THEN
        RETURN false;
    END IF;
    SELECT sum(k.capacity) INTO places FROM @schema@.event_ticket_types k
    WHERE k.event_id = has_free_place.event_id HAVING every(k.capacity IS NOT NULL);
    -- Counts the tickets, because a reservation has no type yet and the counter of a type may follow the event's.
    RETURN places IS NULL OR places > (SELECT count(*) FROM @schema@.event_tickets t
                                       WHERE t.event_id = has_free_place.event_id AND t.status <> 'cancelled'
                                         AND (t.ticket_type_id IS NOT NULL OR t.status = 'reserved'));
END;
$$;
COMMENT ON FUNCTION has_free_place(uuid) IS
    'Checks whether the capacities of an event and its ticket types leave a place. Stable. For other functions.';

CREATE OR REPLACE FUNCTION open_event(event_id uuid) RETURNS events
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    event @schema@.events;
BEGIN
    -- Locks the person before the event, as a ban does. Access is checked again after the wait for the event.
    PERFORM @private@.lock_access(auth.uid(), e.space_id) FROM @schema@.events e WHERE e.id = open_event.event_id;
    SELECT e.* INTO event FROM @schema@.events e
    WHERE e.id = open_event.event_id AND e.status <> 'draft' AND @schema@.may_take_part(e.space_id)
    FOR NO KEY UPDATE;
    IF NOT FOUND OR NOT @schema@.may_take_part(event.space_id) THEN
        RAISE EXCEPTION 'event % is not open to you', event_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in. People who read a space and are not banned there may take part.';
    END IF;
    PERFORM @schema@.release_reservations(open_event.event_id);
    PERFORM @schema@.offer_free_places(open_event.event_id);
    SELECT e.* INTO event FROM @schema@.events e WHERE e.id = open_event.event_id;
    IF event.status <> 'published' OR event.end_at <= now() THEN
        RAISE EXCEPTION 'event % is over or cancelled', event_id
            USING ERRCODE = 'check_violation', HINT = 'Look for another date.';
    END IF;
    RETURN event;
END;
$$;
COMMENT ON FUNCTION open_event(uuid) IS
    'Locks an event that the caller may take part in, gives up lapsed reservations, and returns it. Volatile. Errors: 42501, 23514. For other functions.';

CREATE OR REPLACE FUNCTION book_ticket(event_id uuid, coupon text DEFAULT NULL,
                                       ticket_type text DEFAULT NULL)
RETURNS event_tickets
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    event    CONSTANT @schema@.events := @schema@.open_event(event_id);
    discount @schema@.event_coupons;
    kind     @schema@.event_ticket_types;
    ticket   @schema@.event_tickets;
    due      numeric;
BEGIN
    SELECT t.* INTO ticket FROM @schema@.event_tickets t
    WHERE t.event_id = event.id AND t.profile_id = auth.uid() AND t.status <> 'cancelled';
    IF ticket.status = 'booked' THEN
        RAISE EXCEPTION 'you have a ticket of event % already', event.id
            USING ERRCODE = 'unique_violation', HINT = 'One person has one ticket.';
    ELSIF ticket.id IS NULL AND NOT @schema@.has_free_place(event.id) THEN
        RAISE EXCEPTION 'all % places of event % are taken', event.places_taken, event.id
            USING ERRCODE = 'check_violation', HINT = 'Call join_waitlist.';
    END IF;
    SELECT k.* INTO kind FROM @schema@.event_ticket_types k
    WHERE k.event_id = event.id AND community_core.clean_value('name', k.name) = community_core.clean_value('name', book_ticket.ticket_type)
    ORDER BY k.name = book_ticket.ticket_type DESC, k.id LIMIT 1 FOR NO KEY UPDATE;
    IF NOT FOUND AND (book_ticket.ticket_type IS NOT NULL
                      OR EXISTS (SELECT FROM @schema@.event_ticket_types k WHERE k.event_id = event.id)) THEN
        RAISE EXCEPTION 'event % has no ticket type "%"', event.id, coalesce(book_ticket.ticket_type, 'NULL')
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Choose one of event_ticket_types.';
    ELSIF kind.places_taken >= kind.capacity AND ticket.ticket_type_id IS DISTINCT FROM kind.id THEN
        RAISE EXCEPTION 'all % tickets "%" of event % are taken', kind.capacity, kind.name, event.id
            USING ERRCODE = 'check_violation', HINT = 'Choose another type.';
    END IF;
    IF coupon IS NOT NULL THEN
        SELECT c.* INTO discount FROM @schema@.event_coupons c
        WHERE c.event_id = event.id AND lower(c.code) IN (lower(book_ticket.coupon), lower(community_core.clean_value('code', book_ticket.coupon)))
        ORDER BY lower(c.code) = lower(book_ticket.coupon) DESC LIMIT 1 FOR NO KEY UPDATE;
        IF NOT FOUND THEN
            RAISE EXCEPTION 'there is no coupon "%" for event %', coupon, event.id
                USING ERRCODE = 'invalid_parameter_value', HINT = 'Check its spelling, or book without a coupon.';
        ELSIF discount.expires_at <= now()
              OR (discount.redemptions >= discount.max_redemptions AND ticket.coupon_id IS DISTINCT FROM discount.id) THEN
            RAISE EXCEPTION 'coupon "%" is expired or used up', coupon
                USING ERRCODE = 'check_violation', HINT = 'Book without the coupon.';
        END IF;
    END IF;
    due := @schema@.discounted_price(coalesce(kind.price, event.price), event.currency, discount.discount_type, discount.discount_value);
    IF ticket.id IS NULL THEN
        INSERT INTO @schema@.event_tickets AS t
            (event_id, profile_id, ticket_type, ticket_type_id, coupon_id, price, status, reserved_until)
        VALUES (event.id, auth.uid(), coalesce(kind.name, 'general'), kind.id, discount.id, due,
                CASE WHEN due > 0 THEN 'unpaid' ELSE 'booked' END, CASE WHEN due > 0 THEN @schema@.payment_deadline(event) END)
        RETURNING t.* INTO ticket;
    ELSE
        -- Booking again changes the type and the coupon, not the time that is left to pay.
        UPDATE @schema@.event_tickets t
        SET ticket_type = coalesce(kind.name, t.ticket_type), ticket_type_id = kind.id, coupon_id = discount.id,
            price = due, currency = event.currency,
            -- A checkout that began at the old price must not pay this ticket.
            id = CASE WHEN t.price = due AND t.currency IS NOT DISTINCT FROM event.currency THEN t.id ELSE gen_random_uuid() END,
            status = CASE WHEN due > 0 THEN 'unpaid' ELSE 'booked' END,
            reserved_until = CASE WHEN due > 0 AND t.status = 'unpaid' THEN t.reserved_until
                                  WHEN due > 0 THEN @schema@.payment_deadline(event) END
        WHERE t.id = ticket.id RETURNING t.* INTO ticket;
    END IF;
    RETURN ticket;
END;
$$;
COMMENT ON FUNCTION book_ticket(uuid, text, text) IS
$$Books a place at an event for the caller, or takes the place that the waitlist has kept for the caller.
Arguments:
- event_id: The event.
- coupon: The code of a coupon, in upper or lower case, or NULL.
- ticket_type: The name of one of the event's `event_ticket_types`, or NULL if it has none.
Returns: The ticket. A free ticket is `booked`. Any other is `unpaid`, and is held until `reserved_until`. Booking again at another price
changes its id.
Errors:
- 22023: The coupon or the ticket type does not exist.
- 23505: The caller already has a booked ticket.
- 23514: All places are taken, the event is over, or the coupon is expired or used up.
- 40001: Another person has booked, under REPEATABLE READ.
- 42501: The event does not exist or is a draft, or the caller may not take part.
Example:
-- As Ada:
UPDATE events SET capacity = 20 WHERE id = :'event';
-- As Cleo:
SELECT status, price FROM book_ticket(:'event');$$;
GRANT EXECUTE ON FUNCTION book_ticket(uuid, text, text) TO authenticated;

CREATE OR REPLACE FUNCTION cancel_ticket(ticket_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    event  @schema@.events;
    ticket @schema@.event_tickets;
BEGIN
    SELECT e.* INTO event FROM @schema@.events e
    WHERE e.id = (SELECT t.event_id FROM @schema@.event_tickets t
                  WHERE t.id = cancel_ticket.ticket_id
                    AND (t.profile_id = auth.uid() OR @schema@.may_run_event(t.event_id)))
    FOR NO KEY UPDATE;
    SELECT t.* INTO ticket FROM @schema@.event_tickets t WHERE t.id = cancel_ticket.ticket_id AND t.event_id = event.id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'ticket % is not yours', ticket_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'The holder or a moderator of the space cancels a ticket.';
    ELSIF ticket.status = 'cancelled' OR ticket.attended OR event.end_at <= now() THEN
        RAISE EXCEPTION 'ticket % is cancelled, used or over', ticket_id
            USING ERRCODE = 'check_violation', HINT = 'Cancel tickets before the event ends.';
    END IF;
    UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL WHERE t.id = ticket.id;
END;
$$;
COMMENT ON FUNCTION cancel_ticket(uuid) IS
$$Cancels a ticket, and offers its place to the first person on the waitlist.
Arguments:
- ticket_id: The ticket.
Errors:
- 23514: The ticket is cancelled or used, or the event is over.
- 42501: The ticket does not exist, or the caller is neither its holder nor a moderator.
Example:
-- As Ben:
SELECT cancel_ticket(:'ticket');
SELECT status FROM event_tickets;$$;
GRANT EXECUTE ON FUNCTION cancel_ticket(uuid) TO authenticated, service_role;

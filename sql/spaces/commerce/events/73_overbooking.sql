-- Keeps the places of an event within its capacity. A lower capacity takes back offers of the
-- waitlist.

CREATE OR REPLACE FUNCTION @private@.excess_places(event uuid) RETURNS bigint
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- An offer has no type yet, so it counts against the sum of the types, as in has_free_place.
    RETURN (SELECT greatest(0, count(*) - (SELECT e.capacity FROM @schema@.events e WHERE e.id = event),
                            count(*) FILTER (WHERE t.ticket_type_id IS NOT NULL OR t.status = 'reserved')
                            - (SELECT sum(k.capacity) FROM @schema@.event_ticket_types k
                               WHERE k.event_id = event HAVING every(k.capacity IS NOT NULL)))
            FROM @schema@.event_tickets t WHERE t.event_id = event AND t.status <> 'cancelled');
END;
$$;
COMMENT ON FUNCTION @private@.excess_places(uuid) IS
    'Internal. Returns by how many places the tickets and offers of an event exceed its capacity, or that of its ticket types. Stable.';

CREATE OR REPLACE FUNCTION @private@.take_back_offers(event uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    people uuid[];
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.event_waitlist w WHERE w.event_id = event AND w.status = 'offered') THEN
        RETURN;
    END IF;
    PERFORM @schema@.release_reservations(event);
    people := ARRAY(SELECT w.profile_id FROM @schema@.event_waitlist w WHERE w.event_id = event AND w.status = 'offered'
                    ORDER BY w.notified_at DESC, w.id DESC LIMIT @private@.excess_places(event));
    IF people <> '{}' THEN
        -- The entries change first, so that settle_offer does not end them.
        UPDATE @schema@.event_waitlist w SET status = 'waiting', notified_at = NULL
        WHERE w.event_id = event AND w.status = 'offered' AND w.profile_id = ANY (people);
        UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL
        WHERE t.event_id = event AND t.status = 'reserved' AND t.profile_id = ANY (people);
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.take_back_offers(uuid) IS
    'Internal. Cancels the newest offers for which a locked event has no place. Their people wait again in their old order. Volatile.';

-- A CHECK would refuse the lower capacity before any trigger could take the offers back.
CREATE OR REPLACE FUNCTION @private@.keep_capacity() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.places_taken <= OLD.places_taken THEN
        PERFORM @private@.take_back_offers(NEW.id);
        IF NEW.capacity >= (SELECT count(*) FROM @schema@.event_tickets t WHERE t.event_id = NEW.id AND t.status <> 'cancelled') THEN
            RETURN NULL;
        END IF;
    END IF;
    RAISE EXCEPTION 'column "capacity" of % must cover the places that are taken', TG_RELID::regclass
        USING ERRCODE = 'check_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, COLUMN = 'capacity',
              CONSTRAINT = 'events_places_taken_check', HINT = 'Cancel tickets first, or choose a larger capacity.';
END;
$$;
COMMENT ON FUNCTION @private@.keep_capacity() IS
    'Internal. Trigger: refuses (23514) more places than the capacity of an event. A lower capacity first takes back offers.';
CREATE OR REPLACE TRIGGER events_keep_capacity
    AFTER UPDATE ON events FOR EACH ROW
    WHEN (NEW.places_taken > NEW.capacity
          AND (NEW.places_taken > OLD.places_taken OR OLD.capacity IS NULL
               OR NEW.capacity < OLD.capacity))
    EXECUTE FUNCTION @private@.keep_capacity();

-- Notifies the people of an event when it changes, when it begins soon, and when they lose their
-- ticket.

CREATE OR REPLACE VIEW @private@.event_people WITH (security_invoker) AS
    SELECT t.event_id, t.profile_id FROM event_tickets t WHERE t.status <> 'cancelled'
    UNION ALL
    SELECT w.event_id, w.profile_id FROM event_waitlist w WHERE w.status = 'waiting';
COMMENT ON VIEW @private@.event_people IS 'People who hold a place at an event or wait for one.';

CREATE OR REPLACE FUNCTION @private@.tell_event_people(event events, type text,
                                                       details jsonb DEFAULT '{}') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.withdraw_news(ARRAY[type], jsonb_build_object('event_id', event.id), event.space_id, '{email, push}');
    PERFORM @schema@.notify_people(array_agg(p.profile_id), type,
                                   jsonb_build_object('event_id', event.id, 'title', event.title) || details, event.space_id)
    FROM @private@.event_people p WHERE p.event_id = event.id;
END;
$$;
COMMENT ON FUNCTION @private@.tell_event_people(events, text, jsonb) IS
    'Notifies the people who hold a place at an event or wait for one, in place of unsent news of the same type. details: further keys of the payload. Volatile. For triggers.';

CREATE OR REPLACE FUNCTION tell_of_move() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
BEGIN
    UPDATE @schema@.event_tickets t SET reminded_at = NULL WHERE t.event_id = NEW.id AND t.reminded_at IS NOT NULL;
    IF NEW.start_at < OLD.start_at OR NEW.end_at < OLD.end_at THEN
        UPDATE @schema@.event_tickets t SET reserved_until = @private@.offer_ends_at(NEW)
        WHERE t.event_id = NEW.id AND t.status = 'reserved' AND t.reserved_until > @private@.offer_ends_at(NEW);
    END IF;
    PERFORM @private@.withdraw_news('{event.reminder}', jsonb_build_object('event_id', NEW.id), NULL, '{email, push}');
    PERFORM @private@.tell_event_people(NEW, 'event.moved',
        jsonb_build_object('start_at', NEW.start_at, 'end_at', NEW.end_at, 'venue', NEW.venue, 'location', NEW.location));
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_of_move() IS
    'Trigger: notifies the people of an event of another time or place (event.moved). Reminders and offers follow the new time.';
CREATE OR REPLACE TRIGGER events_tell_moved
    AFTER UPDATE OF start_at, end_at, venue, location ON events FOR EACH ROW
    -- Redacting a deleted person's name in the venue must not announce that the event has moved.
    WHEN (NEW.status = 'published' AND NOT @private@.is_erasing()
          AND (OLD.start_at, OLD.end_at, OLD.venue, OLD.location)
              IS DISTINCT FROM (NEW.start_at, NEW.end_at, NEW.venue, NEW.location))
    EXECUTE FUNCTION tell_of_move();

CREATE OR REPLACE FUNCTION @private@.tell_of_event_link() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.tell_event_people(e, 'event.link_changed') FROM @schema@.events e
    WHERE e.id = NEW.event_id AND e.status = 'published' AND e.end_at > now() AND NEW.meeting_link IS DISTINCT FROM OLD.meeting_link;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.tell_of_event_link() IS
    'Trigger: notifies the people of an event of another meeting link (event.link_changed). The payload has no link.';
CREATE OR REPLACE TRIGGER event_access_tell
    AFTER INSERT OR UPDATE OF meeting_link ON event_access FOR EACH ROW
    EXECUTE FUNCTION @private@.tell_of_event_link();

CREATE OR REPLACE FUNCTION @private@.emit_event_status() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.emit_event(NEW.space_id, 'event.' || NEW.status, jsonb_build_object('event_id', NEW.id, 'title', NEW.title));
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.emit_event_status() IS
    'Trigger: tells the webhooks of the new status of an event (event.published, event.completed, event.cancelled).';
CREATE OR REPLACE TRIGGER events_announce_status
    AFTER UPDATE OF status ON events FOR EACH ROW WHEN (OLD.status <> NEW.status)
    EXECUTE FUNCTION @private@.emit_event_status();

CREATE OR REPLACE FUNCTION tell_of_release() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    has_lapsed CONSTANT boolean := coalesce(OLD.reserved_until <= now(), false);
    event      record;
BEGIN
    -- event.cancelled stands for all tickets of its event. call_event_off announces those of a deleted one.
    SELECT e.title, e.space_id, e.status INTO event FROM @schema@.events e WHERE e.id = OLD.event_id;
    IF NOT FOUND OR event.status = 'cancelled' OR (TG_OP = 'DELETE' AND event.status = 'completed') THEN
        RETURN NULL;
    ELSIF NOT has_lapsed THEN
        PERFORM @schema@.emit_event(event.space_id, 'ticket.cancelled', jsonb_build_object('event_id', OLD.event_id, 'ticket_id', OLD.id));
    END IF;
    -- A person who waits again still needs the news of a move.
    PERFORM @private@.withdraw_news_to(OLD.profile_id,
        '{ticket.booked, event.reminder, event.place_offered, event.link_changed}'::text[] || ARRAY(
            SELECT 'event.moved' WHERE NOT EXISTS (SELECT FROM @schema@.event_waitlist w
                                                   WHERE w.event_id = OLD.event_id AND w.profile_id = OLD.profile_id AND w.status = 'waiting')),
        jsonb_build_object('event_id', OLD.event_id));
    -- Holders who cancel need no news of it. Holders who leave the space do.
    IF has_lapsed OR OLD.profile_id IS DISTINCT FROM auth.uid() OR pg_trigger_depth() > 1 THEN
        PERFORM @schema@.notify(OLD.profile_id, CASE WHEN has_lapsed THEN 'ticket.released' ELSE 'ticket.cancelled' END,
                                jsonb_build_object('event_id', OLD.event_id, 'title', event.title), event.space_id);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_of_release() IS
    'Trigger: notifies the holder that a place was not paid or taken in time (ticket.released) or was taken away (ticket.cancelled). Tells the webhooks of a single cancellation, but of no lapse.';
CREATE OR REPLACE TRIGGER event_tickets_tell_released
    AFTER UPDATE OF status ON event_tickets FOR EACH ROW
    WHEN (OLD.status <> 'cancelled' AND NEW.status = 'cancelled')
    EXECUTE FUNCTION tell_of_release();
CREATE OR REPLACE TRIGGER event_tickets_tell_deleted
    AFTER DELETE ON event_tickets FOR EACH ROW
    WHEN (OLD.status <> 'cancelled' AND NOT OLD.attended AND OLD.event_end_at > now())
    EXECUTE FUNCTION tell_of_release();

CREATE OR REPLACE FUNCTION remind_ticket_holders() RETURNS bigint
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
    WITH due AS (
        SELECT t.id FROM @schema@.events e JOIN @schema@.event_tickets t ON t.event_id = e.id
        WHERE e.status = 'published' AND e.start_at > now()
          AND e.start_at <= now() + make_interval(hours => community_core.spaces_setting('reminder_hours'))
          AND t.status = 'booked' AND t.reminded_at IS NULL AND t.profile_id IS NOT NULL
        ORDER BY t.id FOR NO KEY UPDATE OF t SKIP LOCKED),
    reminded AS (
        UPDATE @schema@.event_tickets t SET reminded_at = now() FROM due WHERE t.id = due.id RETURNING t.event_id, t.profile_id),
    told AS MATERIALIZED (
        SELECT count(*) AS people, @schema@.notify_people(array_agg(r.profile_id), 'event.reminder',
            jsonb_build_object('event_id', e.id, 'title', e.title, 'start_at', e.start_at), e.space_id)
        FROM reminded r JOIN @schema@.events e ON e.id = r.event_id GROUP BY e.id)
    SELECT coalesce(sum(t.people), 0)::bigint FROM told t;
$$;
COMMENT ON FUNCTION remind_ticket_holders() IS
$$Reminds ticket holders of the events that begin within `spaces_reminder_hours` hours, and returns the number of people.

Each holder gets the notification `event.reminder` once. `maintain()` calls it.
Errors: None.
Example:
-- As the service:
SELECT remind_ticket_holders();$$;
GRANT EXECUTE ON FUNCTION remind_ticket_holders() TO service_role;

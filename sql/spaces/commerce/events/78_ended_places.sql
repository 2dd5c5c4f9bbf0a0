-- Ends places and waitlist entries when their event ends or their holder loses access.

CREATE OR REPLACE TRIGGER event_tickets_note_guest
    AFTER INSERT ON event_tickets FOR EACH ROW EXECUTE FUNCTION @private@.note_guest();
CREATE OR REPLACE TRIGGER event_waitlist_note_guest
    AFTER INSERT ON event_waitlist FOR EACH ROW EXECUTE FUNCTION @private@.note_guest();

CREATE OR REPLACE FUNCTION @private@.end_event_places(person_id uuid, space uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    event @schema@.events;
BEGIN
    FOR event IN
        SELECT e.* FROM @schema@.events e
        WHERE (space IS NULL OR e.space_id = space) AND e.status IN ('draft', 'published') AND e.end_at > now()
          AND e.id IN (SELECT p.event_id FROM @private@.event_people p WHERE p.profile_id = person_id
                       UNION ALL
                       -- A late payment may be booking a released ticket, so wait for its lock on the event.
                       SELECT t.event_id FROM @schema@.event_tickets t WHERE t.status = 'cancelled' AND t.profile_id = person_id
                       UNION ALL
                       -- An outsider may be booking the first place of any event in a space that stops being public.
                       SELECT o.id FROM @schema@.events o WHERE person_id IS NULL AND o.space_id = space)
        ORDER BY e.id FOR NO KEY UPDATE
    LOOP
        UPDATE @schema@.event_waitlist w SET status = 'closed'
        WHERE w.event_id = event.id AND w.status IN ('waiting', 'offered') AND w.profile_id = coalesce(person_id, w.profile_id)
          AND NOT @private@.has_access(w.profile_id, event.space_id);
        UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL
        WHERE t.event_id = event.id AND t.status <> 'cancelled' AND NOT t.attended AND t.profile_id = coalesce(person_id, t.profile_id)
          AND NOT @private@.has_access(t.profile_id, event.space_id);
    END LOOP;
END;
$$;
COMMENT ON FUNCTION @private@.end_event_places(uuid, uuid) IS
    'Cancels the unused tickets and closes the waitlist entries of people without access, at coming events. Arguments as for end_access. Volatile.';

CREATE OR REPLACE FUNCTION @private@.announce_deleted_event(event events) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.emit_event(event.space_id, 'event.cancelled', jsonb_build_object('event_id', event.id, 'title', event.title));
    -- The trigger of the tickets runs when their event is gone, and then lacks the space.
    PERFORM @schema@.emit_event(event.space_id, 'ticket.cancelled', jsonb_build_object('event_id', event.id, 'ticket_id', t.id))
    FROM @schema@.event_tickets t WHERE t.event_id = event.id AND t.status <> 'cancelled';
    -- A notification outlives a deleted space only without its id.
    event.space_id := (SELECT s.id FROM @schema@.spaces s WHERE s.id = event.space_id);
    PERFORM @private@.tell_event_people(event, 'event.cancelled');
END;
$$;
COMMENT ON FUNCTION @private@.announce_deleted_event(events) IS
    'Tells the people of an event and the webhooks that it is cancelled, before its tickets are deleted. Volatile. For call_event_off.';

CREATE OR REPLACE FUNCTION call_event_off() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.withdraw_news('{event.reminder, event.place_offered, event.moved, event.link_changed}',
                                    jsonb_build_object('event_id', OLD.id), NULL, '{email, push}');
    PERFORM @private@.withdraw_news('{ticket.booked}', jsonb_build_object('event_id', OLD.id), NULL, '{email, push}')
    WHERE TG_OP = 'DELETE' OR NEW.status = 'cancelled';
    IF TG_OP = 'DELETE' THEN
        PERFORM @private@.announce_deleted_event(OLD);
        RETURN OLD;
    ELSIF NEW.status = 'cancelled' THEN
        PERFORM @private@.tell_event_people(NEW, 'event.cancelled');
    END IF;
    UPDATE @schema@.event_waitlist w SET status = 'closed'
    WHERE w.event_id = NEW.id AND w.status IN ('waiting', 'offered');
    UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL, attended = false, checked_in_at = NULL
    WHERE t.event_id = NEW.id AND t.status <> 'cancelled' AND (NEW.status = 'cancelled' OR t.status <> 'booked');
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION call_event_off() IS
    'Trigger: a completed or cancelled event closes its waitlist and releases offered and unpaid places. A cancelled one cancels all tickets and tells its people. Deleting a coming event tells them too.';
CREATE OR REPLACE TRIGGER events_call_off
    AFTER UPDATE OF status ON events FOR EACH ROW
    WHEN (OLD.status <> NEW.status AND NEW.status IN ('completed', 'cancelled'))
    EXECUTE FUNCTION call_event_off();
CREATE OR REPLACE TRIGGER events_call_off_on_delete
    BEFORE DELETE ON events FOR EACH ROW WHEN (OLD.status = 'published' AND OLD.end_at > now())
    EXECUTE FUNCTION call_event_off();

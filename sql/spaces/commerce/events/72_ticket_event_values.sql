-- The values that a ticket copies from its event: the currency and the end.

CREATE OR REPLACE FUNCTION settle_ticket() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    SELECT e.currency, e.end_at INTO NEW.currency, NEW.event_end_at FROM @schema@.events e WHERE e.id = NEW.event_id;
    -- Saving a ticket must not give its price a currency that the event got after the booking.
    IF TG_OP = 'UPDATE' AND (OLD.event_id, OLD.price) = (NEW.event_id, NEW.price) THEN
        NEW.currency := OLD.currency;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION settle_ticket() IS
    'Trigger: a new ticket has the currency and the end of its event.';
CREATE OR REPLACE TRIGGER event_tickets_settle
    BEFORE INSERT OR UPDATE OF event_id ON event_tickets FOR EACH ROW
    EXECUTE FUNCTION settle_ticket();

CREATE OR REPLACE FUNCTION follow_event_end() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.event_tickets t SET event_end_at = NEW.end_at WHERE t.event_id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_event_end() IS 'Trigger: when an event is moved, its tickets know.';
CREATE OR REPLACE TRIGGER events_follow_end
    AFTER UPDATE OF end_at ON events FOR EACH ROW WHEN (OLD.end_at <> NEW.end_at)
    EXECUTE FUNCTION follow_event_end();

-- Events of a space, from draft to completion, and their visibility.

CREATE TABLE events (
    id                  uuid           NOT NULL DEFAULT gen_random_uuid(),
    space_id            uuid           NOT NULL,
    title               text           NOT NULL,
    description         text           NOT NULL DEFAULT '',
    start_at            timestamptz    NOT NULL,
    end_at              timestamptz    NOT NULL,
    timezone            text           NOT NULL DEFAULT 'UTC',
    capacity            int,
    price               numeric(20, 4) NOT NULL DEFAULT 0,
    currency            text,
    venue               text,
    location            text,
    accessibility_notes text,
    meeting_link        text,
    recording_url       text,
    status              text           NOT NULL DEFAULT 'draft',
    places_taken        int            NOT NULL DEFAULT 0,
    created_at          timestamptz    NOT NULL DEFAULT now(),
    updated_at          timestamptz    NOT NULL DEFAULT now(),
    CONSTRAINT events_pkey PRIMARY KEY (id),
    CONSTRAINT events_space_id_fkey FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT events_title_check CHECK (@private@.is_visible_text(title, 200)),
    CONSTRAINT events_description_check CHECK (char_length(description) <= 100000),
    CONSTRAINT events_end_at_check CHECK (end_at > start_at),
    CONSTRAINT events_capacity_check CHECK (capacity > 0),
    CONSTRAINT events_price_check CHECK (price >= 0 AND (price = 0 OR currency IS NOT NULL)),
    CONSTRAINT events_currency_check CHECK (fits_currency(price, currency)),
    CONSTRAINT events_status_check
        CHECK (status IN ('draft', 'published', 'completed', 'cancelled'))
);
COMMENT ON TABLE events IS
    'Events of a space, on site or online. Only moderators see drafts. Everybody who reads the space sees the others.';
COMMENT ON COLUMN events.timezone IS
    'The zone that its times are shown in, by its IANA name: Europe/Berlin, UTC.';
COMMENT ON COLUMN events.capacity IS
    'The number of places; NULL means no limit. Lowering it revokes the newest offers to people on the waitlist. It cannot be lower than the number of booked and unpaid tickets.';
COMMENT ON COLUMN events.places_taken IS
    'The number of tickets that are booked or reserved, maintained by the counter engine. The trigger events_keep_capacity prevents overbooking.';
COMMENT ON COLUMN events.meeting_link IS
    'The link to the online meeting. A trigger moves the value to event_access, which moderators and holders of a booked ticket read. Writing NULL keeps the stored link.';
COMMENT ON COLUMN events.recording_url IS
    'The link to the recording. Like meeting_link, it is moved to event_access.';
SELECT community_core.create_value_rules('events',
    '{"title": "text 200", "description": "text 100000", "start_at": "finite", "end_at": "finite", "timezone": "zone",
      "price": "finite", "currency": "currency", "venue": "text 2000", "location": "text 2000",
      "accessibility_notes": "text 10000", "meeting_link": "link", "recording_url": "link"}',
      quota => 'listings',
    checks => '{"events_end_at_check": "end_at must be after start_at",
                "events_price_check": "price must be 0, or more than 0 with a currency",
                "events_currency_check": "currency must be a code of ISO 4217, such as EUR, that allows the decimals of price"}');
CREATE INDEX events_space_id_idx ON events (space_id, start_at);
CREATE INDEX events_start_at_idx ON events (start_at);
CREATE INDEX events_published_idx ON events (start_at) WHERE status = 'published';

-- Accepts only UTC and names such as Europe/Berlin. PostgreSQL also accepts abbreviations (CET) and
-- POSIX rules (CET-1CEST), which do not identify a place and its daylight saving rules. The
-- function tries a conversion, which uses the session's cache, because pg_timezone_names reads
-- about a thousand files for each query.
CREATE OR REPLACE FUNCTION is_time_zone(name text) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF name = 'UTC' THEN
        RETURN true;
    ELSIF name !~ '^[A-Z][A-Za-z_]+(/[A-Z][A-Za-z0-9_+-]*)+$' THEN
        RETURN false;
    END IF;
    PERFORM now() AT TIME ZONE name;
    RETURN true;
EXCEPTION WHEN invalid_parameter_value THEN
    RETURN false;
END;
$$;
COMMENT ON FUNCTION is_time_zone(text) IS
$$Checks whether a name is `UTC`, or a time zone of the IANA database in the form Area/Location.
Arguments:
- name: The name to check. NULL gives NULL.
Errors: None.
Example:
-- As Ada:
SELECT is_time_zone('Europe/Berlin');$$;
GRANT EXECUTE ON FUNCTION is_time_zone(text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION check_time_zone() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT @schema@.is_time_zone(NEW.timezone) THEN
        RAISE EXCEPTION 'column "timezone" of event "%" must be a time zone, not "%"', NEW.title, NEW.timezone
            USING ERRCODE = 'check_violation',
                  HINT = 'Give a name of the IANA database: Europe/Berlin, Etc/UTC or UTC.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION check_time_zone() IS
    'Trigger: refuses (23514) an event whose time zone is not a name of the IANA database.';
CREATE OR REPLACE TRIGGER events_check_time_zone
    BEFORE INSERT OR UPDATE OF timezone ON events FOR EACH ROW EXECUTE FUNCTION check_time_zone();
CREATE OR REPLACE TRIGGER events_keep_lifecycle
    BEFORE UPDATE OF status ON events FOR EACH ROW EXECUTE FUNCTION keep_lifecycle();
-- Every column except places_taken, because booking a ticket is no action of staff.
CREATE OR REPLACE TRIGGER events_record_staff_action
    AFTER INSERT OR DELETE OR UPDATE OF space_id, title, description, start_at, end_at, timezone,
    capacity, price, currency,
        venue, location, accessibility_notes, meeting_link, recording_url, status ON events
    FOR EACH ROW
    EXECUTE FUNCTION record_staff_action('event', 'meeting_link', 'recording_url');
CREATE OR REPLACE TRIGGER events_record_truncate
    AFTER TRUNCATE ON events FOR EACH STATEMENT EXECUTE FUNCTION record_staff_action('event');

CREATE OR REPLACE FUNCTION moderated_event_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT e.id FROM @schema@.events e WHERE e.space_id = ANY (ARRAY(SELECT @schema@.moderated_space_ids()));
END;
$$;
COMMENT ON FUNCTION moderated_event_ids() IS
$$Returns the ids of the events in the spaces that the caller moderates.
Errors: None.
Example:
-- As Ada:
SELECT title FROM events WHERE id IN (SELECT moderated_event_ids());$$;
GRANT EXECUTE ON FUNCTION moderated_event_ids() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION may_run_event(event_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.events e WHERE e.id = event_id AND @schema@.may_moderate(e.space_id));
END;
$$;
COMMENT ON FUNCTION may_run_event(uuid) IS
    'Checks whether the caller moderates the space of the event. Stable. For other functions.';

CREATE OR REPLACE FUNCTION may_read_event(event_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.events e WHERE e.id = may_read_event.event_id);
END;
$$;
COMMENT ON FUNCTION may_read_event(uuid) IS
$$Checks whether the policies of `events` show an event to the caller.
Arguments:
- event_id: The event.
Errors: None.
Example:
-- As a guest:
SELECT may_read_event(:'event');$$;
GRANT EXECUTE ON FUNCTION may_read_event(uuid) TO anon, authenticated, service_role;

CREATE POLICY events_select_guest ON events
    FOR SELECT TO anon
    USING (status <> 'draft' AND community_core.memoized('may_read_space(uuid)', space_id));
CREATE POLICY events_select_reader ON events
    FOR SELECT TO authenticated
    USING ((status <> 'draft' AND community_core.memoized('may_read_space(uuid)', space_id))
           OR community_core.memoized('may_moderate(uuid)', space_id));
CREATE POLICY events_insert_moderator ON events
    FOR INSERT TO authenticated WITH CHECK (may_moderate(space_id)
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY events_update_moderator ON events
    FOR UPDATE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
CREATE POLICY events_delete_moderator ON events
    FOR DELETE TO authenticated
    USING (status = 'draft' AND space_id = ANY (ARRAY(SELECT moderated_space_ids())));
SELECT community_core.protect_columns('events', maintained => '{places_taken,updated_at}',
    immutable => '{space_id}', server => '{created_at}',
    functions => '{"status": "publish_event(event_id), complete_event(event_id) or cancel_event(event_id)"}');

CREATE OR REPLACE FUNCTION move_event(event_id uuid, status text) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    event @schema@.events;
BEGIN
    SELECT e.* INTO event FROM @schema@.events e
    WHERE e.id = move_event.event_id AND @schema@.may_moderate(e.space_id)
    FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'event % is not yours to run', event_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A moderator of its space does that.';
    END IF;
    IF move_event.status = 'completed' AND event.start_at > now() THEN
        RAISE EXCEPTION 'event % has not begun', event_id
            USING ERRCODE = 'check_violation', HINT = 'Cancel it, or complete it once it has taken place.';
    END IF;
    UPDATE @schema@.events e SET status = move_event.status WHERE e.id = event.id;
END;
$$;
COMMENT ON FUNCTION move_event(uuid, text) IS
    'Gives an event a status, as a moderator of its space. For publish_event, complete_event, cancel_event.';

CREATE OR REPLACE FUNCTION publish_event(event_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.move_event(event_id, 'published');
END;
$$;
COMMENT ON FUNCTION publish_event(uuid) IS
$$Shows the draft of an event to the readers of its space.
Arguments:
- event_id: The event.
Errors:
- 23514: The event is completed or cancelled.
- 42501: The event does not exist, or the caller does not moderate its space.
Example:
-- As Ada:
INSERT INTO events (space_id, title, start_at, end_at)
VALUES (:'space', 'Harvest', now() + interval '1 day', now() + interval '2 days') RETURNING id AS harvest \gset
SELECT publish_event(:'harvest');
SELECT status FROM events WHERE id = :'harvest';$$;
CREATE OR REPLACE FUNCTION complete_event(event_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.move_event(event_id, 'completed');
END;
$$;
COMMENT ON FUNCTION complete_event(uuid) IS
$$Marks a published event as completed.
Arguments:
- event_id: The event.
Errors:
- 23514: The event is a draft, is cancelled, or has not begun.
- 42501: The event does not exist, or the caller does not moderate its space.
Example:
-- As Ada:
UPDATE events SET start_at = now() - interval '1 hour' WHERE id = :'event';
SELECT complete_event(:'event');
SELECT title, status FROM events;$$;
CREATE OR REPLACE FUNCTION cancel_event(event_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.move_event(event_id, 'cancelled');
END;
$$;
COMMENT ON FUNCTION cancel_event(uuid) IS
$$Cancels an event with its tickets, closes its waitlist, and notifies the holders.
Arguments:
- event_id: The event.
Errors:
- 23514: The event is completed, or is a draft, which you delete instead.
- 42501: The event does not exist, or the caller does not moderate its space.
Example:
-- As Ada:
SELECT cancel_event(:'event');
SELECT title, status FROM events;$$;
GRANT EXECUTE ON FUNCTION publish_event(uuid), complete_event(uuid), cancel_event(uuid)
    TO authenticated, service_role;

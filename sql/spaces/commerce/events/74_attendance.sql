-- Check-in at an event, its links, and how long attendance is kept.

CREATE OR REPLACE FUNCTION check_in(qr_code text, event_id uuid DEFAULT NULL) RETURNS event_tickets
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    ticket @schema@.event_tickets;
    event  @schema@.events;
BEGIN
    SELECT t.* INTO ticket FROM @schema@.event_tickets t
    WHERE t.qr_code = check_in.qr_code AND @schema@.may_run_event(t.event_id) FOR NO KEY UPDATE;
    SELECT e.* INTO event FROM @schema@.events e WHERE e.id = ticket.event_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'no ticket of an event that you run has this code'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Moderators of the space check in; look whether it is the right event.';
    ELSIF event.id <> check_in.event_id THEN
        RAISE EXCEPTION 'ticket % is for another event, "%"', ticket.id, event.title
            USING ERRCODE = 'check_violation', HINT = 'Ask for a ticket of this event.';
    ELSIF check_in.event_id IS NULL AND now() NOT BETWEEN event.start_at - interval '24 hours' AND event.end_at + interval '24 hours' THEN
        RAISE EXCEPTION 'ticket % is for "%", which takes place from % to %', ticket.id, event.title, event.start_at, event.end_at
            USING ERRCODE = 'check_violation', HINT = 'To admit more than 24 hours before or after an event, pass its event_id.';
    ELSIF ticket.status <> 'booked' OR ticket.checked_in_at IS NOT NULL THEN
        RAISE EXCEPTION 'ticket % is %', ticket.id, coalesce('in since ' || ticket.checked_in_at, ticket.status)
            USING ERRCODE = 'check_violation', HINT = 'A booked ticket opens the door once.';
    END IF;
    PERFORM @private@.require_access(ticket.profile_id, event.space_id, 'Cancel the ticket.');
    UPDATE @schema@.event_tickets t SET checked_in_at = now(), attended = true
    WHERE t.id = ticket.id RETURNING t.* INTO ticket;
    RETURN ticket;
END;
$$;
COMMENT ON FUNCTION check_in(text, uuid) IS
$$Admits the holder of a ticket once, and returns the ticket.
Arguments:
- qr_code: The ticket's code.
- event_id: The event at whose door the caller stands. NULL means any event, from 24 hours before its start until 24 hours after its end.
Errors:
- 23514: The ticket is for another event or time, is already used or is not booked, or its holder has lost access.
- 42501: No ticket of an event that the caller moderates has this code.
Example:
-- As Ada:
SELECT qr_code FROM event_tickets WHERE id = :'ticket' \gset
SELECT attended FROM check_in(:'qr_code', :'event');$$;
GRANT EXECUTE ON FUNCTION check_in(text, uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION @private@.is_listed_event(event_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.events e WHERE e.id = event_id AND e.status <> 'draft' AND @schema@.may_read_space(e.space_id));
END;
$$;
COMMENT ON FUNCTION @private@.is_listed_event(uuid) IS
    'Checks whether an event is no draft and the caller reads its space. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.is_listed_event(uuid) TO anon, authenticated;

CREATE OR REPLACE FUNCTION my_event_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT t.event_id FROM @schema@.event_tickets t JOIN @schema@.events e ON e.id = t.event_id
    WHERE t.profile_id = (SELECT auth.uid()) AND t.status = 'booked'
      AND @schema@.may_take_part(e.space_id);
END;
$$;
COMMENT ON FUNCTION my_event_ids() IS
$$Returns the ids of the events for which the caller has a booked ticket, in spaces where the caller may still take part.
Errors: None.
Example:
-- As Ben:
SELECT title FROM events WHERE id IN (SELECT my_event_ids());$$;
CREATE OR REPLACE FUNCTION readable_event_ids() RETURNS SETOF uuid
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT e.id FROM @schema@.events e
    WHERE e.status <> 'draft' AND e.space_id = ANY (ARRAY(SELECT @schema@.readable_space_ids()));
$$;
COMMENT ON FUNCTION readable_event_ids() IS
$$Returns the ids of the events in the spaces that the caller can read, without drafts.
Errors: None.
Example:
-- As a guest:
SELECT title FROM events WHERE id IN (SELECT readable_event_ids());$$;
GRANT EXECUTE ON FUNCTION readable_event_ids() TO anon, authenticated, service_role;
GRANT EXECUTE ON FUNCTION my_event_ids() TO authenticated, service_role;

CREATE TABLE event_access (
    event_id      uuid NOT NULL,
    meeting_link  text,
    recording_url text,
    CONSTRAINT event_access_pkey PRIMARY KEY (event_id),
    CONSTRAINT event_access_event_id_fkey
        FOREIGN KEY (event_id) REFERENCES events (id) ON DELETE CASCADE
);
COMMENT ON TABLE event_access IS
    'The links to an event''s meeting and recording, for holders of a booked ticket and the moderators. Written through the columns of events.';
SELECT community_core.create_value_rules('event_access',
    '{"meeting_link": "link", "recording_url": "link"}');
CREATE POLICY event_access_select_party ON event_access
    FOR SELECT TO authenticated
    USING (event_id = ANY (ARRAY(SELECT my_event_ids()))
           OR event_id = ANY (ARRAY(SELECT moderated_event_ids())));
CREATE POLICY event_access_update_moderator ON event_access
    FOR UPDATE TO authenticated USING (event_id = ANY (ARRAY(SELECT moderated_event_ids())));
SELECT community_core.protect_columns('event_access', immutable => '{event_id}');

CREATE OR REPLACE FUNCTION move_event_links() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.event_access AS a (event_id, meeting_link, recording_url)
    VALUES (NEW.id, NEW.meeting_link, NEW.recording_url)
    ON CONFLICT (event_id) DO UPDATE SET meeting_link = coalesce(excluded.meeting_link, a.meeting_link),
                                         recording_url = coalesce(excluded.recording_url, a.recording_url);
    UPDATE @schema@.events e SET meeting_link = NULL, recording_url = NULL WHERE e.id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION move_event_links() IS
    'Trigger: moves meeting_link and recording_url of an event to event_access.';
CREATE OR REPLACE TRIGGER events_move_links
    AFTER INSERT OR UPDATE OF meeting_link, recording_url ON events FOR EACH ROW
    WHEN (NEW.meeting_link IS NOT NULL OR NEW.recording_url IS NOT NULL)
    EXECUTE FUNCTION move_event_links();
SELECT @private@.finish_adopted_rows('{events}');

CREATE OR REPLACE FUNCTION event_links(event_id uuid)
RETURNS TABLE (meeting_link text, recording_url text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT a.meeting_link, a.recording_url FROM @schema@.event_access a WHERE a.event_id = event_links.event_id;
END;
$$;
COMMENT ON FUNCTION event_links(uuid) IS
$$Returns the links to an event's meeting and recording.

Only holders of a booked ticket and moderators get a row.
Arguments:
- event_id: The event.
Errors: None.
Example:
-- As Ben:
SELECT * FROM event_links(:'event');$$;
GRANT EXECUTE ON FUNCTION event_links(uuid) TO authenticated, service_role;

CREATE OR REPLACE TRIGGER events_delete_materials
    AFTER DELETE ON events FOR EACH ROW EXECUTE FUNCTION delete_materials('event');
CREATE POLICY materials_select_event_guest ON materials
    FOR SELECT TO anon
    USING (owner_type = 'event' AND visibility = 'public' AND @private@.is_listed_event(owner_id));
CREATE POLICY materials_select_event_reader ON materials
    FOR SELECT TO authenticated
    USING (owner_type = 'event' AND @private@.is_listed_event(owner_id)
           AND (visibility = 'public' OR owner_id = ANY (ARRAY(SELECT my_event_ids()))
                OR (visibility = 'members'
                    AND community_core.memoized('may_write_in(uuid)', space_id))));

-- Attendance is anonymized after 24 months, and the codes of tickets are removed.
SELECT community_core.create_retention_policy('event_tickets', 'event_end_at', '24 months',
    'anonymize',
    '{"profile_id": "NULL::uuid", "qr_code": "NULL::text"}', condition => 'qr_code IS NOT NULL')
WHERE NOT community_core.has_retention_policy('event_tickets', 'anonymize_event_end_at');

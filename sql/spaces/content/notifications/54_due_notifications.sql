-- The e-mail and push notifications that are still worth sending. No trigger fires when a
-- notification becomes outdated with time, so the worker's query checks each row.

CREATE OR REPLACE FUNCTION @private@.is_outdated(news notifications, at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    deadline CONSTANT jsonb := news.payload -> CASE
        WHEN news.type = 'event.reminder' THEN 'start_at'
        WHEN news.type = 'event.place_offered' THEN 'reserved_until'
        WHEN news.type IN ('event.moved', 'workshop.moved', 'workshop.link_changed', 'workshop.session_added') THEN 'end_at' END;
BEGIN
    -- The application can write any payload, so a deadline that is no time raises no error, and no id is cast.
    IF jsonb_path_match_tz(deadline, '$.datetime() <= $at.datetime()', jsonb_build_object('at', at), silent => true)
       OR @private@.is_closed_account(news.profile_id) THEN
        RETURN true;
    END IF;
    CASE news.type
        WHEN 'space.invited' THEN
            RETURN @private@.is_barred(news.profile_id, news.space_id) OR EXISTS (
                SELECT FROM @schema@.space_members m
                WHERE m.space_id = news.space_id AND m.profile_id = news.profile_id AND m.status <> 'pending');
        WHEN 'event.place_offered' THEN
            RETURN EXISTS (
                SELECT FROM @schema@.event_tickets t
                WHERE t.profile_id = news.profile_id AND t.status IN ('unpaid', 'booked') AND t.event_id::text = news.payload ->> 'event_id');
        WHEN 'event.link_changed' THEN
            RETURN EXISTS (
                SELECT FROM @schema@.events e
                WHERE e.space_id = news.space_id AND e.end_at <= at AND e.id::text = news.payload ->> 'event_id');
        WHEN 'pledge.held' THEN
            RETURN EXISTS (
                SELECT FROM @schema@.pledges p
                WHERE p.profile_id = news.profile_id AND p.id::text = news.payload ->> 'pledge_id'
                  AND p.obstacle IS DISTINCT FROM news.payload ->> 'obstacle');
        ELSE
            RETURN false;
    END CASE;
END;
$$;
COMMENT ON FUNCTION @private@.is_outdated(notifications, timestamptz) IS
    'Internal. Checks whether an unsent notification has lost its point: its time has passed, its matter is settled, or its account is soft-deleted. Stable.';

CREATE OR REPLACE FUNCTION due_notifications(how_many int, at timestamptz DEFAULT now())
RETURNS SETOF notifications
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.require_confirmed_rows();
    SELECT n.* FROM unnest('{email,push}'::text[]) AS c (channel)
    CROSS JOIN LATERAL (
        SELECT p.* FROM @schema@.notifications p
        WHERE p.delivery_status = 'pending' AND p.channel <> 'in_app' AND p.channel = c.channel
          AND NOT @private@.is_outdated(p.*, due_notifications.at)
        ORDER BY p.id LIMIT due_notifications.how_many) AS n
    ORDER BY n.id LIMIT due_notifications.how_many;
$$;
COMMENT ON FUNCTION due_notifications(int, timestamptz) IS
$$Returns the e-mails and pushes to send, oldest first.

It leaves out news whose time has passed, accepted offers and invitations, past obstacles of pledges, and soft-deleted accounts. It claims
nothing: send each row, then set its `delivery_status`.
Arguments:
- how_many: The most rows to return.
- at: The time that counts as the present.
Errors:
- 2201W: `how_many` is negative.
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT channel FROM due_notifications(100) WHERE type = 'message.received' ORDER BY 1;$$;
GRANT EXECUTE ON FUNCTION due_notifications(int, timestamptz) TO service_role;

-- A worker never gets an outdated row, so that row would stay pending: due_notifications would check
-- it at every call, and status() would report a queue that does not move.
-- Reads only the oldest 1,000 rows of each channel, because in an application without a worker all
-- notifications stay pending.
CREATE OR REPLACE FUNCTION drop_outdated_notifications() RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    DELETE FROM @schema@.notifications gone WHERE gone.id = ANY (ARRAY(
        SELECT n.id FROM unnest('{email,push}'::text[]) AS c (channel)
        CROSS JOIN LATERAL (
            SELECT p.id, p.*::@schema@.notifications AS news FROM @schema@.notifications p
            WHERE p.delivery_status = 'pending' AND p.channel <> 'in_app' AND p.channel = c.channel
            ORDER BY p.id LIMIT 1000) AS n
        WHERE @private@.is_outdated(n.news, now())));
$$;
COMMENT ON FUNCTION drop_outdated_notifications() IS
    'Internal. Deletes the outdated ones among the 1,000 oldest unsent notifications of each channel. Volatile. For maintain().';

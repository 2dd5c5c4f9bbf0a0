-- The e-mails and pushes that are still worth sending. Time passes without a trigger, so a worker's query judges each row.

CREATE OR REPLACE FUNCTION @private@.is_outdated(news notifications, at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    deadline CONSTANT jsonb := news.payload -> CASE news.type
        WHEN 'event.reminder' THEN 'start_at' WHEN 'event.place_offered' THEN 'reserved_until' WHEN 'event.moved' THEN 'end_at' END;
BEGIN
    -- The application can write any payload, so a deadline that is no time raises no error.
    RETURN jsonb_path_match_tz(deadline, '$.datetime() <= $at.datetime()', jsonb_build_object('at', at), silent => true) IS TRUE
        OR @private@.is_closed_account(news.profile_id)
        OR (news.type = 'space.invited' AND EXISTS (
            SELECT FROM @schema@.space_members m
            WHERE m.space_id = news.space_id AND m.profile_id = news.profile_id AND m.status <> 'pending'));
END;
$$;
COMMENT ON FUNCTION @private@.is_outdated(notifications, timestamptz) IS
    'Internal. Checks whether an unsent notification has lost its point: its time has passed, its invitation is accepted, or its account is soft-deleted. Stable.';

CREATE OR REPLACE FUNCTION due_notifications(how_many int, at timestamptz DEFAULT now()) RETURNS SETOF notifications
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT n.* FROM unnest('{email,push}'::text[]) AS c (channel)
    CROSS JOIN LATERAL (
        SELECT p.* FROM @schema@.notifications p
        WHERE p.delivery_status = 'pending' AND p.channel <> 'in_app' AND p.channel = c.channel
          AND NOT @private@.is_outdated(p.*, due_notifications.at)
        ORDER BY p.id LIMIT due_notifications.how_many) AS n
    ORDER BY n.id LIMIT due_notifications.how_many;
$$;
COMMENT ON FUNCTION due_notifications(int, timestamptz) IS
    'Returns at most how_many e-mails and pushes to send, the oldest first. Leaves out reminders and offers whose time has passed, accepted invitations, and soft-deleted accounts. It claims nothing: send each row, then set its delivery_status. at: the time to go by. Stable. Example: SELECT id, channel FROM due_notifications(100)';
GRANT EXECUTE ON FUNCTION due_notifications(int, timestamptz) TO service_role;

-- Reads only the head of each channel, because an application without a worker keeps all its rows pending.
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
    'Internal. Deletes the outdated ones among the 1,000 oldest unsent notifications of each channel, for workers that read the table. Volatile. For maintain().';

-- Notifications for each person and channel, and each person's preferences.

CREATE TABLE notification_preferences (
    id           uuid        NOT NULL DEFAULT gen_random_uuid(),
    profile_id   uuid        NOT NULL DEFAULT auth.uid(),
    space_id     uuid,
    content_type text        NOT NULL,
    channel      text        NOT NULL,
    preference   text        NOT NULL,
    updated_at   timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT notification_preferences_pkey PRIMARY KEY (id),
    CONSTRAINT notification_preferences_matrix_key
        UNIQUE NULLS NOT DISTINCT (profile_id, space_id, content_type, channel),
    CONSTRAINT notification_preferences_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT notification_preferences_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT notification_preferences_content_type_check
        CHECK (@private@.is_visible_text(content_type)),
    CONSTRAINT notification_preferences_channel_check
        CHECK (@private@.is_visible_text(channel, 60)),
    CONSTRAINT notification_preferences_preference_check CHECK (preference IN ('on', 'off'))
);
COMMENT ON TABLE notification_preferences IS
    'Preferences of each person per type of notification and channel. Without a row, notifications are on. A row for a space overrides the row for all spaces.';
COMMENT ON COLUMN notification_preferences.space_id IS
    'The space to which the preference applies; NULL means all spaces.';
COMMENT ON COLUMN notification_preferences.content_type IS
    'The type of the notifications, such as comment.reply.';
SELECT community_core.create_value_rules('notification_preferences',
    '{"content_type": "text 200", "channel": "name 60"}');
CREATE INDEX notification_preferences_space_id_idx ON notification_preferences (space_id);

CREATE POLICY notification_preferences_select_own ON notification_preferences
    FOR SELECT TO authenticated USING (profile_id = (SELECT auth.uid()));
CREATE POLICY notification_preferences_insert_own ON notification_preferences
    FOR INSERT TO authenticated
    WITH CHECK ((profile_id = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'profile_id'))
                AND (space_id IS NULL OR may_see_space(space_id)));
CREATE POLICY notification_preferences_update_own ON notification_preferences
    FOR UPDATE TO authenticated
    USING (profile_id = (SELECT auth.uid())) WITH CHECK (profile_id = (SELECT auth.uid()));
CREATE POLICY notification_preferences_delete_own ON notification_preferences
    FOR DELETE TO authenticated USING (profile_id = (SELECT auth.uid()));
SELECT community_core.protect_columns('notification_preferences', maintained => '{updated_at}',
    immutable => '{profile_id,space_id,content_type,channel}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON notification_preferences FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');

CREATE TABLE notifications (
    id              uuid        NOT NULL DEFAULT uuid_v7(),
    profile_id      uuid        NOT NULL,
    space_id        uuid,
    type            text        NOT NULL,
    payload         jsonb       NOT NULL DEFAULT '{}',
    channel         text        NOT NULL DEFAULT 'in_app',
    delivery_status text        NOT NULL DEFAULT 'pending',
    created_at      timestamptz NOT NULL DEFAULT now(),
    read_at         timestamptz,
    digested_at     timestamptz,
    CONSTRAINT notifications_pkey PRIMARY KEY (id),
    CONSTRAINT notifications_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT notifications_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT notifications_type_check CHECK (type <> ''),
    CONSTRAINT notifications_payload_check CHECK (jsonb_typeof(payload) = 'object'),
    CONSTRAINT notifications_channel_check CHECK (channel <> ''),
    CONSTRAINT notifications_delivery_status_check
        CHECK (delivery_status IN ('pending', 'delivered', 'failed'))
);
COMMENT ON TABLE notifications IS
    'Notifications: one row for each channel that the person has not switched off. The person reads them and writes read_at. notify creates them.';
SELECT community_core.create_value_rules('notifications', '{"read_at": "finite"}');
COMMENT ON COLUMN notifications.payload IS
    'The ids of the rows that the notification is about. Their content is not copied, so a person who loses access cannot read it here.';
COMMENT ON COLUMN notifications.channel IS
    'in_app, email or push. The server inserts and sends the rows of any other channel itself.';
COMMENT ON COLUMN notifications.delivery_status IS
    'One of pending, delivered and failed. Your worker sets it for email and push. It has no meaning for the channel in_app.';

CREATE OR REPLACE FUNCTION @private@.provide_recipient() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- The triggers of texts notify authors, followers and mentioned people, who all have a profile.
    IF pg_trigger_depth() > 1 AND NEW.type = ANY (@private@.content_news_types()) THEN
        RETURN NEW;
    END IF;
    PERFORM FROM @schema@.profiles p WHERE p.id = NEW.profile_id;
    IF NOT FOUND THEN
        PERFORM @schema@.provide_profile(NEW.profile_id, false);
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.provide_recipient() IS
    'Trigger: creates the profile of a recipient who has none.';
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON notifications FOR EACH ROW EXECUTE FUNCTION @private@.provide_recipient();
COMMENT ON COLUMN notifications.digested_at IS 'The time at which it was included in a digest.';
CREATE INDEX notifications_profile_id_idx ON notifications (profile_id, id DESC);
CREATE INDEX notifications_unread_idx ON notifications (profile_id, type)
    WHERE read_at IS NULL AND channel = 'in_app';
CREATE INDEX notifications_pending_idx ON notifications (channel, id)
    WHERE delivery_status = 'pending' AND channel <> 'in_app';
CREATE INDEX notifications_space_id_idx ON notifications (space_id);
CREATE INDEX notifications_payload_idx ON notifications USING gin (payload);
CREATE INDEX notifications_post_idx ON notifications ((payload ->> 'post_id'), profile_id)
    WHERE type IN ('space.post', 'tag.post');
CREATE INDEX notifications_failed_idx ON notifications (created_at)
    WHERE delivery_status = 'failed';

CREATE POLICY notifications_select_own ON notifications
    FOR SELECT TO authenticated USING (profile_id = (SELECT auth.uid()));
CREATE POLICY notifications_update_own ON notifications
    FOR UPDATE TO authenticated USING (profile_id = (SELECT auth.uid()))
    WITH CHECK (profile_id = (SELECT auth.uid()));
CREATE POLICY notifications_delete_own ON notifications
    FOR DELETE TO authenticated USING (profile_id = (SELECT auth.uid()));
SELECT community_core.protect_columns('notifications',
    server => '{profile_id,space_id,type,payload,channel,delivery_status,created_at,digested_at}');

CREATE OR REPLACE VIEW @private@.waiting_notifications WITH (security_invoker) AS
    SELECT n.id, n.created_at AS due_at FROM notifications n
    WHERE n.delivery_status = 'pending' AND n.channel <> 'in_app';
COMMENT ON VIEW @private@.waiting_notifications IS
    'E-mail and push notifications that a worker has yet to send.';

CREATE OR REPLACE FUNCTION @private@.write_notifications(people uuid[], type text, payload jsonb,
                                                         space_id uuid) RETURNS void
LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
#variable_conflict use_column
BEGIN
    IF cardinality(people) > 1 THEN
        people := ARRAY(SELECT DISTINCT unnest(people));
    END IF;
    INSERT INTO @schema@.notifications (id, profile_id, space_id, type, payload, channel, delivery_status)
    SELECT community_core.uuid_v7(), p.id, write_notifications.space_id, write_notifications.type, write_notifications.payload,
           c.channel, CASE c.channel WHEN 'in_app' THEN 'delivered' ELSE 'pending' END
    FROM unnest(people) AS p (id),
         unnest(CASE WHEN @private@.is_closed_account(p.id) THEN '{in_app}' ELSE '{in_app,email,push}'::text[] END) AS c (channel)
    WHERE p.id IS NOT NULL
      AND 'off' IS DISTINCT FROM (
          SELECT n.preference FROM @schema@.notification_preferences n
          WHERE n.profile_id = p.id AND n.content_type = write_notifications.type AND n.channel = c.channel
            AND (n.space_id IS NULL OR n.space_id = write_notifications.space_id)
          ORDER BY n.space_id NULLS LAST LIMIT 1);
END;
$$;
COMMENT ON FUNCTION @private@.write_notifications(uuid[], text, jsonb, uuid) IS
    'Inserts the notifications of several people, each once. A soft-deleted account gets no e-mail and no push. Volatile. For tell and notify_entitled.';

CREATE OR REPLACE FUNCTION @private@.notify_entitled(people uuid[], type text, payload jsonb,
                                                     space_id uuid) RETURNS void
LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    IF @private@.needs_access(type, space_id) THEN
        people := ARRAY(SELECT id FROM unnest(people) AS id WHERE @private@.has_access(id, space_id));
    END IF;
    PERFORM @private@.write_notifications(people, type, payload, space_id);
END;
$$;
COMMENT ON FUNCTION @private@.notify_entitled(uuid[], text, jsonb, uuid) IS
    'As write_notifications, but leaves out people without access from the news of a space. Volatile. For notify_people and send_announcements.';

CREATE OR REPLACE FUNCTION notify_people(people uuid[], type text, payload jsonb, space_id uuid)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF cardinality(people) > community_core.spaces_setting('notify_at_once') THEN
        INSERT INTO @private@.announcements (space_id, type, payload, recipient_ids)
        SELECT space_id, type, payload, array_agg(p.id)
        FROM (SELECT id, row_number() OVER () - 1 AS place FROM unnest(people) AS id WHERE id IS NOT NULL GROUP BY id) AS p
        GROUP BY p.place / 500;
    ELSIF cardinality(people) > 0 THEN
        PERFORM @private@.notify_entitled(people, type, payload, space_id);
    END IF;
END;
$$;
COMMENT ON FUNCTION notify_people(uuid[], text, jsonb, uuid) IS
    'As notify, for several people, each once. Leaves a large audience to send_announcements. Volatile. For triggers of the module.';

CREATE OR REPLACE FUNCTION notify(profile_id uuid, type text, payload jsonb DEFAULT '{}',
                                  space_id uuid DEFAULT NULL)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.notify_people(ARRAY[notify.profile_id], notify.type, notify.payload, notify.space_id);
END;
$$;
COMMENT ON FUNCTION notify(uuid, text, jsonb, uuid) IS
$$Notifies a person on each channel that the person's preferences leave on for the type.

The channels are `in_app`, `email` and `push`. Preferences apply to one space or to all.
Arguments:
- profile_id: The person, by the id of the account. NULL notifies nobody.
- type: The type, such as `badge.awarded`.
- payload: The ids of the rows that the notification is about, as a JSON object.
- space_id: The space that the notification is about, or NULL.
Errors:
- 23503: The person or the space does not exist.
- 23514: The type is empty, or the payload is not an object.
Example:
-- As the service:
SELECT notify(:'ben', 'badge.awarded', '{"badge": "teacher"}');
SELECT channel FROM notifications WHERE type = 'badge.awarded' ORDER BY 1;$$;
GRANT EXECUTE ON FUNCTION notify(uuid, text, jsonb, uuid) TO service_role;

CREATE OR REPLACE FUNCTION mark_read(notification_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.notifications n SET read_at = pg_catalog.now()
    WHERE n.id = notification_id AND n.profile_id = auth.uid() AND n.read_at IS NULL;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION mark_read(uuid) IS
$$Marks one of the caller's notifications as read, and returns false if there is no such unread one.
Arguments:
- notification_id: The notification.
Errors: None.
Example:
-- As Ada:
SELECT mark_read(id) FROM notifications WHERE type = 'message.received' AND channel = 'in_app';$$;
GRANT EXECUTE ON FUNCTION mark_read(uuid) TO authenticated;

CREATE OR REPLACE FUNCTION mark_all_read(space_id uuid DEFAULT NULL) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    result bigint;
BEGIN
    WITH marked AS (
        UPDATE @schema@.notifications seen SET read_at = pg_catalog.now() WHERE seen.id = ANY (ARRAY(
            SELECT n.id FROM @schema@.notifications n
            WHERE n.profile_id = auth.uid() AND n.read_at IS NULL AND n.channel = 'in_app'
              AND (mark_all_read.space_id IS NULL OR n.space_id = mark_all_read.space_id)
            ORDER BY n.id FOR NO KEY UPDATE))
        RETURNING 1)
    SELECT pg_catalog.count(*) FROM marked INTO result;
    RETURN result;
END;
$$;
COMMENT ON FUNCTION mark_all_read(uuid) IS
$$Marks the caller's unread notifications of the channel `in_app` as read, and returns their number.
Arguments:
- space_id: The space. NULL means all notifications.
Errors: None.
Example:
-- As Ada:
SELECT mark_all_read();$$;
GRANT EXECUTE ON FUNCTION mark_all_read(uuid) TO authenticated;

-- Marks rows with digested_at instead of comparing created_at with the time of the last digest. So
-- a notification that commits late appears in the next digest, and none appears twice.
CREATE OR REPLACE FUNCTION take_digest(profile_id uuid)
RETURNS TABLE (space_id uuid, type text, unread bigint, first_at timestamptz, last_at timestamptz)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    PERFORM @private@.require_confirmed_rows();
    RETURN QUERY
    WITH taken AS (
        UPDATE @schema@.notifications n SET digested_at = pg_catalog.now()
        WHERE n.profile_id = take_digest.profile_id AND n.read_at IS NULL AND n.channel = 'in_app'
          AND n.digested_at IS NULL
        RETURNING n.space_id, n.type, n.created_at)
    SELECT t.space_id, t.type, pg_catalog.count(*), pg_catalog.min(t.created_at), pg_catalog.max(t.created_at)
    FROM taken t GROUP BY t.space_id, t.type ORDER BY 5 DESC, t.type;
END;
$$;
COMMENT ON FUNCTION take_digest(uuid) IS
$$Returns a digest of a person's unread notifications, and leaves them out of later digests.
Arguments:
- profile_id: The person, by the id of the account.
Returns: One row for each space and type, newest first, with the number of notifications and the times of the first and the last.
Errors:
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT type, unread FROM take_digest(:'ada') ORDER BY type;$$;
GRANT EXECUTE ON FUNCTION take_digest(uuid) TO service_role;

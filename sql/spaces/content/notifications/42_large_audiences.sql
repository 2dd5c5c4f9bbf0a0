-- Announcements: notifications for an audience that is too large for the author's transaction. A
-- job writes them in batches. A batch and its progress commit together, so each person is told
-- once, also if the job is killed.

CREATE TABLE @private@.announcements (
    id            uuid        NOT NULL DEFAULT uuid_v7(),
    space_id      uuid,
    type          text        NOT NULL,
    payload       jsonb       NOT NULL,
    author_id     uuid,
    recipient_ids uuid[],
    excluded_ids  uuid[]      NOT NULL DEFAULT '{}',
    resume_after  uuid,
    created_at    timestamptz NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT announcements_pkey PRIMARY KEY (id),
    CONSTRAINT announcements_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES @schema@.spaces (id) ON DELETE CASCADE,
    CONSTRAINT announcements_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES @schema@.profiles (id) ON DELETE SET NULL,
    -- These repeat the constraints of notifications. A row that violated them would block the
    -- queue.
    CONSTRAINT announcements_type_check CHECK (type <> ''),
    CONSTRAINT announcements_payload_check CHECK (jsonb_typeof(payload) = 'object')
);
COMMENT ON TABLE @private@.announcements IS
    'Notifications that send_announcements has yet to write. A row is deleted with its last batch.';
COMMENT ON COLUMN @private@.announcements.recipient_ids IS
    'The recipients of one batch. NULL means the followers of the post, tag or space that the announcement is about.';
COMMENT ON COLUMN @private@.announcements.excluded_ids IS
    'Followers to skip, because the author''s transaction has already notified them.';
COMMENT ON COLUMN @private@.announcements.resume_after IS
    'The last follower of the previous batch.';
CREATE INDEX announcements_space_id_idx ON @private@.announcements (space_id);
CREATE INDEX announcements_author_id_idx ON @private@.announcements (author_id);

CREATE OR REPLACE VIEW @private@.waiting_announcements WITH (security_invoker) AS
    SELECT a.id, a.created_at AS due_at FROM @private@.announcements a;
COMMENT ON VIEW @private@.waiting_announcements IS 'Announcements that maintain() has yet to send.';

CREATE OR REPLACE FUNCTION @private@.next_followers(news @private@.announcements, most integer)
RETURNS uuid[]
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan
SET enable_sort = off SET jit = off AS $$
DECLARE
    tag  CONSTANT uuid := news.payload ->> 'tag_id';
    post CONSTANT uuid := CASE WHEN news.type NOT IN ('space.post', 'tag.post') THEN news.payload ->> 'post_id' END;
BEGIN
    RETURN ARRAY(
        SELECT f.profile_id FROM @schema@.follows f
        WHERE coalesce(f.post_id, f.tag_id, f.space_id) = coalesce(post, tag, news.space_id)
          AND num_nonnulls(f.post_id, f.tag_id) = num_nonnulls(post, tag)
          AND f.profile_id >= coalesce(news.resume_after, '00000000-0000-0000-0000-000000000000')
          AND (f.profile_id = news.resume_after OR f.created_at > news.created_at) IS NOT TRUE
          -- Clients choose ids, so a post can have that of a tag.
          AND (f.post_id, f.tag_id) IS NOT DISTINCT FROM (post, tag)
        ORDER BY f.profile_id LIMIT most);
END;
$$;
COMMENT ON FUNCTION @private@.next_followers(@private@.announcements, integer) IS
    'Returns the next followers of the space, tag or post of an announcement, in order. Stable. For other functions.';

CREATE OR REPLACE FUNCTION @private@.tell_batch(news @private@.announcements, followers uuid[])
RETURNS void
LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    PERFORM @schema@.tell(array_agg(f.id), news.type, news.payload || jsonb_build_object('author_id', news.author_id),
                          news.space_id, news.author_id)
    FROM unnest(followers) AS f (id)
    WHERE f.id <> ALL (news.excluded_ids)
      -- One notification for a post, whatever tags it has.
      AND (SELECT true FROM @schema@.notifications n
           WHERE news.type IN ('space.post', 'tag.post') AND n.type IN ('space.post', 'tag.post')
             AND n.payload ->> 'post_id' = news.payload ->> 'post_id' AND n.profile_id = f.id LIMIT 1) IS NULL;
END;
$$;
COMMENT ON FUNCTION @private@.tell_batch(@private@.announcements, uuid[]) IS
    'Notifies those of the followers who have not heard of the announcement. Volatile. For other functions.';

CREATE OR REPLACE FUNCTION @private@.tell_followers(type text, payload jsonb, space_id uuid,
                                                    excluded_ids uuid[])
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    most      CONSTANT integer := community_core.spaces_setting('notify_at_once');
    news      @private@.announcements;
    followers uuid[];
BEGIN
    news.space_id := space_id;
    news.type := type;
    news.payload := payload - 'author_id';
    news.author_id := payload ->> 'author_id';
    news.excluded_ids := array_remove(excluded_ids, NULL);
    followers := @private@.next_followers(news, most + 1);
    IF followers = '{}' OR @schema@.is_shadow_banned(news.author_id, space_id) THEN
        RETURN;
    ELSIF cardinality(followers) > most THEN
        INSERT INTO @private@.announcements (space_id, type, payload, author_id, excluded_ids)
        VALUES (news.space_id, news.type, news.payload, news.author_id, news.excluded_ids);
    ELSE
        PERFORM @private@.tell_batch(news, followers);
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.tell_followers(text, jsonb, uuid, uuid[]) IS
    'Notifies the followers of a space (space.post), a tag (tag.post) or a post (other types), or queues an announcement. payload: has post_id and author_id. Volatile. For triggers.';

-- Concurrent calls take turns at the oldest announcement: two announcements of one post can have
-- the same recipients.
CREATE OR REPLACE FUNCTION send_announcements() RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    batch     CONSTANT integer := 500;
    news      @private@.announcements;
    followers uuid[];
BEGIN
    SELECT a.* INTO news FROM @private@.announcements a ORDER BY a.id LIMIT 1 FOR UPDATE;
    IF NOT FOUND THEN
        RETURN false;
    ELSIF news.recipient_ids IS NULL THEN
        followers := @private@.next_followers(news, batch);
        PERFORM @private@.tell_batch(news, followers);
    ELSE
        PERFORM @private@.notify_entitled(array_agg(u.id), news.type, news.payload, news.space_id)
        FROM auth.users u WHERE u.id = ANY (news.recipient_ids);
    END IF;
    IF cardinality(followers) = batch THEN
        UPDATE @private@.announcements a SET resume_after = followers[batch] WHERE a.id = news.id;
    ELSE
        DELETE FROM @private@.announcements a WHERE a.id = news.id;
    END IF;
    RETURN EXISTS (SELECT FROM @private@.announcements);
END;
$$;
COMMENT ON FUNCTION send_announcements() IS
$$Notifies the next 500 recipients of the oldest announcement to a large audience.

`maintain()` calls it.
Returns: True if more recipients are waiting. Commit and call it again in that case.
Errors: None.
Example:
-- As the service:
SELECT send_announcements();$$;
GRANT EXECUTE ON FUNCTION send_announcements() TO service_role;

-- Withdraws the notifications, queued announcements and webhook deliveries of content that is gone,
-- and outdated news.

CREATE OR REPLACE VIEW @private@.open_notifications WITH (security_invoker) AS
    SELECT n.id, n.profile_id, n.space_id, n.type, n.payload, n.channel FROM notifications n
    WHERE (n.channel = 'in_app' AND n.read_at IS NULL)
      OR (n.channel <> 'in_app' AND n.delivery_status <> 'delivered');
COMMENT ON VIEW @private@.open_notifications IS
    'Notifications that are unread or unsent, and so can be withdrawn.';

CREATE OR REPLACE FUNCTION @private@.content_news_types() RETURNS text[]
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT '{space.post, tag.post, question.answer, answer.accepted, post.comment, answer.comment, comment.reply,
             comment.mention}'::text[];
$$;
COMMENT ON FUNCTION @private@.content_news_types() IS
    'Returns the types of the notifications that announce a post, an answer or a comment. Immutable. For other functions.';

CREATE OR REPLACE FUNCTION @private@.needs_access(type text, space_id uuid) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN space_id IS NOT NULL AND type = ANY (@private@.content_news_types() || '{report.created,
        event.moved, event.link_changed, event.reminder, event.place_offered,
        workshop.moved, workshop.link_changed, workshop.session_added, workshop.session_cancelled}'::text[]);
END;
$$;
COMMENT ON FUNCTION @private@.needs_access(text, uuid) IS
    'Checks whether a notification is only for people with access to its space. Sanctions, money and cancellations reach everybody. Immutable. For other functions.';

CREATE OR REPLACE FUNCTION @private@.withdraw_news(types text[], about jsonb, space uuid,
                                                   channels text[] DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
BEGIN
    -- This waits for a job that is sending the announcement, so that the next statement sees its notifications.
    DELETE FROM @private@.announcements a
    WHERE a.payload || jsonb_build_object('author_id', a.author_id) @> about
      AND a.type = ANY (types) AND (space IS NULL OR a.space_id = space);
    -- In the order of ids, as mark_all_read locks them.
    DELETE FROM @schema@.notifications gone WHERE gone.id = ANY (ARRAY(
        SELECT n.id FROM @private@.open_notifications n
        WHERE n.payload @> about AND n.type = ANY (types) AND (space IS NULL OR n.space_id = space)
          AND (channels IS NULL OR n.channel = ANY (channels))
        ORDER BY n.id FOR UPDATE));
END;
$$;
COMMENT ON FUNCTION @private@.withdraw_news(text[], jsonb, uuid, text[]) IS
    'Deletes the queued, unread and unsent notifications of these types whose payload contains about. space, channels: NULL for all. Volatile. For triggers.';

CREATE OR REPLACE FUNCTION @private@.withdraw_news_to(person_id uuid, types text[], about jsonb)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A job that is sending the announcement may wait for the person's row, which the caller can have locked.
    UPDATE @private@.announcements queued SET recipient_ids = array_remove(queued.recipient_ids, person_id)
    WHERE queued.id = ANY (ARRAY(
        SELECT a.id FROM @private@.announcements a
        WHERE a.type = ANY (types) AND a.payload @> about AND person_id = ANY (a.recipient_ids) FOR UPDATE SKIP LOCKED));
    DELETE FROM @private@.open_notifications n
    WHERE n.profile_id = person_id AND n.type = ANY (types) AND n.payload @> about AND n.channel <> 'in_app';
END;
$$;
COMMENT ON FUNCTION @private@.withdraw_news_to(uuid, text[], jsonb) IS
    'As withdraw_news, for the e-mails and pushes of one recipient. Volatile. For triggers and other functions.';

CREATE OR REPLACE FUNCTION @private@.withdraw_content(key text, id uuid, space uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    PERFORM @private@.withdraw_news(@private@.content_news_types(), jsonb_build_object(key, id), space);
    -- The events of an answer name its post question_id.
    DELETE FROM @schema@.webhook_deliveries d
    WHERE d.status = 'pending' AND d.event_type IN ('post.created', 'answer.created', 'answer.accepted', 'comment.created')
      AND (d.payload @> jsonb_build_object('data', jsonb_build_object(key, id))
           OR d.payload @> jsonb_build_object('data', jsonb_build_object(replace(key, 'post_id', 'question_id'), id)))
      AND (space IS NULL OR d.payload ->> 'space_id' = space::text);
END;
$$;
COMMENT ON FUNCTION @private@.withdraw_content(text, uuid, uuid) IS
    'Withdraws all news of a text and of the texts on it. key: post_id, answer_id, comment_id, or author_id for all texts of a person. Volatile. For triggers.';

CREATE OR REPLACE FUNCTION @private@.follow_removed_content() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A deleted space or post has covered everything in it.
    CASE TG_TABLE_NAME
        WHEN 'posts' THEN
            PERFORM @private@.withdraw_content('post_id', OLD.id, NULL) FROM @schema@.spaces s WHERE s.id = OLD.space_id;
        WHEN 'answers' THEN
            PERFORM @private@.withdraw_content('answer_id', OLD.id, NULL) FROM @schema@.posts p WHERE p.id = OLD.question_id;
        WHEN 'comments' THEN
            PERFORM @private@.withdraw_content('comment_id', OLD.id, NULL) FROM @schema@.posts p WHERE p.id = OLD.post_id;
        WHEN 'sanctions' THEN
            PERFORM @private@.withdraw_content('author_id', s.profile_id, s.space_id) FROM @schema@.active_sanctions s WHERE s.id = NEW.id;
            -- A shadow ban on the whole site also hides the person's direct messages.
            DELETE FROM @private@.open_notifications n USING @schema@.active_sanctions s, @schema@.direct_messages d
            WHERE s.id = NEW.id AND s.space_id IS NULL AND NEW.profile_id IN (d.initiator_id, d.recipient_id)
              AND n.profile_id = CASE NEW.profile_id WHEN d.initiator_id THEN d.recipient_id ELSE d.initiator_id END
              AND n.type = 'message.received' AND n.payload @> jsonb_build_object('thread_id', d.id);
        WHEN 'direct_message_messages' THEN
            PERFORM @private@.withdraw_news('{message.received}', jsonb_build_object('message_id', OLD.id), NULL)
            WHERE TG_OP = 'DELETE' OR NEW.deleted_at IS NOT NULL;
    END CASE;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_removed_content() IS
    'Trigger: withdraws the news of a text that is deleted, removed, quarantined, held, or hidden by a shadow ban.';
CREATE OR REPLACE TRIGGER posts_withdraw_news
    AFTER UPDATE OF state, title, body, content ON posts FOR EACH ROW
    WHEN (NEW.state <> 'published'
          AND (OLD.state, OLD.hidden_until) IS DISTINCT FROM (NEW.state, NEW.hidden_until))
    EXECUTE FUNCTION @private@.follow_removed_content();
CREATE OR REPLACE TRIGGER posts_withdraw_news_on_delete
    AFTER DELETE ON posts FOR EACH ROW EXECUTE FUNCTION @private@.follow_removed_content();
CREATE OR REPLACE TRIGGER answers_withdraw_news
    AFTER UPDATE OF state, body ON answers FOR EACH ROW
    WHEN (NEW.state <> 'published'
          AND (OLD.state, OLD.hidden_until) IS DISTINCT FROM (NEW.state, NEW.hidden_until))
    EXECUTE FUNCTION @private@.follow_removed_content();
CREATE OR REPLACE TRIGGER answers_withdraw_news_on_delete
    AFTER DELETE ON answers FOR EACH ROW EXECUTE FUNCTION @private@.follow_removed_content();
CREATE OR REPLACE TRIGGER comments_withdraw_news
    AFTER UPDATE OF state, body ON comments FOR EACH ROW
    WHEN (NEW.state <> 'published'
          AND (OLD.state, OLD.hidden_until) IS DISTINCT FROM (NEW.state, NEW.hidden_until))
    EXECUTE FUNCTION @private@.follow_removed_content();
CREATE OR REPLACE TRIGGER comments_withdraw_news_on_delete
    AFTER DELETE ON comments FOR EACH ROW EXECUTE FUNCTION @private@.follow_removed_content();
CREATE OR REPLACE TRIGGER sanctions_withdraw_news
    AFTER INSERT ON sanctions FOR EACH ROW WHEN (NEW.type = 'shadow_ban')
    EXECUTE FUNCTION @private@.follow_removed_content();
CREATE OR REPLACE TRIGGER direct_message_messages_withdraw_news
    AFTER UPDATE OF status, deleted_at OR DELETE ON direct_message_messages FOR EACH ROW
    WHEN (OLD.deleted_at IS NULL) EXECUTE FUNCTION @private@.follow_removed_content();

-- The best index depends on whether the blocker has received or the blocked person has caused more
-- notifications, so the queries are planned for each call.
CREATE OR REPLACE FUNCTION @private@.withdraw_blocked_news() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    types     CONSTANT text[] := @private@.content_news_types();
    by_author CONSTANT jsonb := jsonb_build_object('author_id', NEW.blocked_id);
    in_thread jsonb;
BEGIN
    SELECT jsonb_build_object('thread_id', d.id) INTO in_thread FROM @schema@.direct_messages d
    WHERE (d.initiator_id, d.recipient_id) IN ((NEW.blocker_id, NEW.blocked_id), (NEW.blocked_id, NEW.blocker_id));
    -- In the order of ids, as mark_all_read locks them.
    DELETE FROM @schema@.notifications gone WHERE gone.id = ANY (ARRAY(
        SELECT n.id FROM @private@.open_notifications n
        WHERE n.profile_id = NEW.blocker_id
          AND ((n.type = 'message.received' AND n.payload @> in_thread)
               OR (n.type = ANY (types) AND n.payload @> by_author))
        ORDER BY n.id FOR UPDATE));
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.withdraw_blocked_news() IS
    'Trigger: deletes the blocker''s unread and unsent notifications of the blocked person''s messages and texts.';
-- The name sorts after blocks_follow, which waits for a message that is being sent.
CREATE OR REPLACE TRIGGER blocks_withdraw_news
    AFTER INSERT ON blocks FOR EACH ROW EXECUTE FUNCTION @private@.withdraw_blocked_news();

-- Direct messages. For a year after its sender deletes it, the service can still read a message.

CREATE TABLE direct_message_messages (
    id          uuid        NOT NULL DEFAULT uuid_v7(),
    thread_id   uuid        NOT NULL,
    sender_id   uuid                 DEFAULT auth.uid(),
    body        text        NOT NULL DEFAULT '',
    attachments jsonb       NOT NULL DEFAULT '[]',
    status      text        NOT NULL DEFAULT 'sent',
    created_at  timestamptz NOT NULL DEFAULT now(),
    read_at     timestamptz,
    deleted_at  timestamptz,
    CONSTRAINT direct_message_messages_pkey PRIMARY KEY (id),
    CONSTRAINT direct_message_messages_thread_id_fkey
        FOREIGN KEY (thread_id) REFERENCES direct_messages (id) ON DELETE CASCADE,
    CONSTRAINT direct_message_messages_sender_id_fkey
        FOREIGN KEY (sender_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT direct_message_messages_status_check
        CHECK (status = CASE WHEN deleted_at IS NULL THEN 'sent' ELSE 'deleted' END),
    CONSTRAINT direct_message_messages_body_check CHECK (char_length(body) <= 10000),
    CONSTRAINT direct_message_messages_attachments_check CHECK (
        jsonb_typeof(attachments) = 'array' AND jsonb_array_length(attachments) <= 20),
    CONSTRAINT direct_message_messages_something_check
        CHECK (@private@.is_visible_text(body) OR attachments <> '[]')
);
COMMENT ON TABLE direct_message_messages IS
    'Direct messages, which both people of the thread can read. A message that its sender has deleted is retained for 12 months, and only service_role can read it.';
SELECT community_core.create_value_rules('direct_message_messages',
    '{"body": "text 10000", "attachments": "json"}', quota => 'messages',
    checks => '{"direct_message_messages_attachments_check": "attachments must be a JSON array of at most 20 entries",
                "direct_message_messages_something_check": "body must have a visible character, unless the message has attachments"}');
-- In an adopted table this column may be NOT NULL, but deleting an account sets it to NULL.
ALTER TABLE direct_message_messages ALTER sender_id DROP NOT NULL;
COMMENT ON COLUMN direct_message_messages.sender_id IS
    'The sender. It is NULL in a deleted message whose sender''s account has also been deleted.';
COMMENT ON COLUMN direct_message_messages.body IS
    'At most 10,000 characters; blank only with an attachment.';
COMMENT ON COLUMN direct_message_messages.status IS
    'Either sent or deleted. A deleted message is removed permanently 12 months after deleted_at.';
COMMENT ON COLUMN direct_message_messages.read_at IS 'The time at which the recipient read it.';
CREATE INDEX direct_message_messages_thread_id_created_at_idx
    ON direct_message_messages (thread_id, created_at, id);
CREATE INDEX direct_message_messages_sender_id_idx ON direct_message_messages (sender_id);
CREATE INDEX direct_message_messages_unread_idx ON direct_message_messages (thread_id)
    WHERE read_at IS NULL AND deleted_at IS NULL;
CREATE INDEX direct_message_messages_deleted_at_idx ON direct_message_messages (deleted_at)
    WHERE deleted_at IS NOT NULL;

CREATE OR REPLACE FUNCTION @private@.silenced_senders() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT s.profile_id FROM @schema@.active_sanctions s
    WHERE s.type = 'shadow_ban' AND s.space_id IS NULL AND s.profile_id <> auth.uid();
END;
$$;
COMMENT ON FUNCTION @private@.silenced_senders() IS
    'Returns other people who are shadow-banned on the whole site. Their direct messages reach nobody. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.silenced_senders() TO authenticated;

CREATE POLICY direct_message_messages_select_party ON direct_message_messages
    FOR SELECT TO authenticated
    USING (deleted_at IS NULL AND thread_id = ANY (ARRAY(SELECT d.id FROM direct_messages d))
           AND (sender_id = (SELECT auth.uid())
                OR sender_id <> ALL (ARRAY(SELECT @private@.silenced_senders()))));

CREATE POLICY direct_message_messages_insert_party ON direct_message_messages
    FOR INSERT TO authenticated
    WITH CHECK ((sender_id = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'sender_id'))
                AND (SELECT true FROM direct_messages d WHERE d.id = thread_id));
SELECT community_core.protect_columns('direct_message_messages',
    immutable => '{thread_id,sender_id}', server => '{status,created_at,read_at,deleted_at}');

CREATE OR REPLACE FUNCTION place_message() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    thread @schema@.direct_messages;
BEGIN
    -- The policy refuses another person's name.
    IF NEW.sender_id IS DISTINCT FROM auth.uid() AND NOT community_core.is_service() THEN
        RETURN NEW;
    END IF;
    PERFORM @private@.require_account();
    PERFORM @schema@.provide_profile(NEW.sender_id);
    -- Held, so that a block at this moment comes before or after.
    SELECT d.* INTO thread FROM @schema@.direct_messages d WHERE d.id = NEW.thread_id FOR NO KEY UPDATE;
    IF NEW.sender_id IS NULL THEN
        RAISE EXCEPTION 'a new message needs a sender' USING ERRCODE = 'not_null_violation', HINT = 'Give sender_id.';
    ELSIF (NEW.sender_id IN (thread.initiator_id, thread.recipient_id)) IS NOT TRUE THEN
        RAISE EXCEPTION 'there is no thread % of %', NEW.thread_id, NEW.sender_id
            USING ERRCODE = 'check_violation', HINT = 'Only the two people of a thread write in it; send_message begins one.';
    ELSIF num_nulls(thread.initiator_id, thread.recipient_id) > 0 THEN
        RAISE EXCEPTION 'the other person of thread % has left', NEW.thread_id
            USING ERRCODE = 'check_violation', HINT = 'Write to another person.';
    ELSIF thread.status = 'blocked' THEN
        RAISE EXCEPTION 'no message from % in thread %: one of the two has blocked the other', NEW.sender_id, NEW.thread_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'The blocker can delete the row in blocks.';
    ELSIF EXISTS (SELECT FROM @schema@.active_sanctions s
                  WHERE s.profile_id = NEW.sender_id AND s.type = 'site_ban') THEN
        RAISE EXCEPTION '% is banned from the site', NEW.sender_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A ban ends by itself, or with reverse_sanction.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION place_message() IS
    'Trigger: one of the two of a thread writes in it (23514), not while it is blocked or the sender banned from the site (42501).';
CREATE OR REPLACE TRIGGER direct_message_messages_place
    BEFORE INSERT ON direct_message_messages FOR EACH ROW EXECUTE FUNCTION place_message();

CREATE OR REPLACE FUNCTION note_last_message() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.direct_messages d SET last_message_at = GREATEST(d.last_message_at, NEW.created_at)
    WHERE d.id = NEW.thread_id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION note_last_message() IS
    'Trigger: sets last_message_at of the thread once a message is stored.';
CREATE OR REPLACE TRIGGER direct_message_messages_note_last
    AFTER INSERT ON direct_message_messages FOR EACH ROW EXECUTE FUNCTION note_last_message();

CREATE OR REPLACE FUNCTION tell_of_message() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT @schema@.is_shadow_banned(NEW.sender_id, NULL) THEN
        PERFORM @schema@.notify(CASE NEW.sender_id WHEN d.initiator_id THEN d.recipient_id ELSE d.initiator_id END,
            'message.received', pg_catalog.jsonb_build_object('thread_id', d.id, 'message_id', NEW.id))
        FROM @schema@.direct_messages d WHERE d.id = NEW.thread_id;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_of_message() IS
    'Trigger: the other of the two is notified of a message (message.received).';
CREATE OR REPLACE TRIGGER direct_message_messages_tell
    AFTER INSERT ON direct_message_messages FOR EACH ROW EXECUTE FUNCTION tell_of_message();

CREATE OR REPLACE FUNCTION send_message(recipient_id uuid, body text,
                                        attachments jsonb DEFAULT '[]') RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    thread CONSTANT @schema@.direct_messages := @schema@.thread_with(recipient_id);
    sent   uuid;
BEGIN
    INSERT INTO @schema@.direct_message_messages AS m (thread_id, sender_id, body, attachments)
    VALUES (thread.id, auth.uid(), send_message.body, send_message.attachments) RETURNING m.id INTO sent;
    RETURN sent;
END;
$$;
COMMENT ON FUNCTION send_message(uuid, text, jsonb) IS
$$Sends a direct message, and returns its id.

It creates the thread if the two people have none.
Arguments:
- recipient_id: The recipient, by the id of the account.
- body: The text, in at most 10,000 characters. It may be blank if there are attachments.
- attachments: A JSON array of at most 20 entries of your own design.
Errors:
- 23503: The recipient does not exist.
- 23514: The recipient is the caller, or the message is empty or too large.
- 42501: The caller is not signed in or is banned from the site, or one of the two blocks the other.
Example:
-- As Ada:
SELECT send_message(:'ben', 'No, thanks.') IS NOT NULL AS sent;$$;
GRANT EXECUTE ON FUNCTION send_message(uuid, text, jsonb) TO authenticated;

CREATE OR REPLACE FUNCTION @private@.date_tombstone() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.deleted_at := now();
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.date_tombstone() IS
    'Trigger: sets deleted_at if the server deletes a message by its status alone.';
CREATE OR REPLACE TRIGGER direct_message_messages_date_tombstone
    BEFORE UPDATE OF status ON direct_message_messages FOR EACH ROW
    WHEN (NEW.status = 'deleted' AND NEW.deleted_at IS NULL)
    EXECUTE FUNCTION @private@.date_tombstone();

CREATE OR REPLACE FUNCTION delete_message(message_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.direct_message_messages m SET status = 'deleted', deleted_at = now()
    WHERE m.id = message_id AND m.sender_id = @private@.caller_id() AND m.deleted_at IS NULL;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION delete_message(uuid) IS
$$Deletes one of the caller's messages for both people, and returns whether there was one.

The service can read it for 12 more months, to investigate abuse.
Arguments:
- message_id: The message.
Errors: None.
Example:
-- As Ben:
SELECT delete_message(:'message');$$;
GRANT EXECUTE ON FUNCTION delete_message(uuid) TO authenticated;

CREATE OR REPLACE FUNCTION mark_thread_read(thread_id uuid) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    result bigint;
BEGIN
    WITH marked AS (
        UPDATE @schema@.direct_message_messages m SET read_at = pg_catalog.now()
        FROM @schema@.direct_messages d
        WHERE d.id = mark_thread_read.thread_id AND m.thread_id = d.id
          AND (SELECT @private@.caller_id()) IN (d.initiator_id, d.recipient_id)
          AND m.sender_id <> auth.uid() AND m.sender_id NOT IN (SELECT @private@.silenced_senders())
          AND m.read_at IS NULL AND m.deleted_at IS NULL
        RETURNING 1)
    SELECT pg_catalog.count(*) FROM marked INTO result;
    RETURN result;
END;
$$;
COMMENT ON FUNCTION mark_thread_read(uuid) IS
$$Marks the other person's messages in a thread as read, and returns their number.
Arguments:
- thread_id: The thread, by its id in `direct_messages`.
Errors: None.
Example:
-- As Ada:
SELECT mark_thread_read(:'thread');$$;
GRANT EXECUTE ON FUNCTION mark_thread_read(uuid) TO authenticated;

-- Runs as the owner, so that the recipient can report a message even after its sender has deleted
-- it.
CREATE OR REPLACE FUNCTION complete_report_of_message() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.space_id := NULL;
    SELECT m.sender_id INTO NEW.reported_id
    FROM @schema@.direct_message_messages m JOIN @schema@.direct_messages d ON d.id = m.thread_id
    WHERE m.id = NEW.target_id AND m.sender_id <> NEW.reporter_id
      AND NEW.reporter_id IN (d.initiator_id, d.recipient_id)
      AND (NEW.reporter_id = auth.uid() OR community_core.is_service());
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no message % to you', NEW.target_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Report a message that was sent to you.';
    END IF;
    PERFORM @schema@.require_not_banned(NULL);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION complete_report_of_message() IS
    'Trigger: a report of a message is by its recipient (23503), against its sender, for staff of the site.';
CREATE OR REPLACE TRIGGER reports_complete_message
    BEFORE INSERT ON reports FOR EACH ROW WHEN (NEW.target_type = 'message')
    EXECUTE FUNCTION complete_report_of_message();

SELECT community_core.create_retention_policy('direct_message_messages', 'deleted_at', '12 months',
    'delete')
WHERE NOT community_core.has_retention_policy('direct_message_messages', 'delete_deleted_at');

-- Messages between two founders. Their text never changes.

CREATE TABLE founder_messages (
    id                  uuid        NOT NULL DEFAULT gen_random_uuid(),
    sender_id           uuid        NOT NULL DEFAULT auth.uid(),
    recipient_id        uuid        NOT NULL,
    content             text        NOT NULL,
    is_read             boolean     NOT NULL DEFAULT false,
    is_fred_facilitated boolean     NOT NULL DEFAULT false,
    metadata            jsonb       DEFAULT '{}',
    created_at          timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT founder_messages_pkey PRIMARY KEY (id),
    CONSTRAINT founder_messages_sender_id_fkey
        FOREIGN KEY (sender_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT founder_messages_recipient_id_fkey
        FOREIGN KEY (recipient_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT founder_messages_another_check CHECK (sender_id <> recipient_id),
    CONSTRAINT founder_messages_content_check
        CHECK (@private@.is_visible_text(content, 10000))
);
COMMENT ON TABLE founder_messages IS
    'Direct messages, which the sender and the recipient can read. Only is_read can be changed.';
COMMENT ON COLUMN founder_messages.content IS 'Not blank, at most 10,000 characters.';
COMMENT ON COLUMN founder_messages.is_read IS 'Only the recipient sets it.';
COMMENT ON COLUMN founder_messages.is_fred_facilitated IS
    'A flag for the application, which only the service role can set, when it inserts the message.';
SELECT community_core.create_value_rules('founder_messages',
    '{"content": "text 10000", "metadata": "json"}', quota => 'messages',
    checks => '{"founder_messages_another_check": "recipient_id must be another person than the sender"}');
ALTER TABLE founder_messages REPLICA IDENTITY FULL;
CREATE INDEX founder_messages_sender_id_created_at_idx
    ON founder_messages (sender_id, created_at DESC);
CREATE INDEX founder_messages_recipient_id_created_at_idx
    ON founder_messages (recipient_id, created_at DESC);
CREATE INDEX founder_messages_conversation_idx
    ON founder_messages (sender_id, recipient_id, created_at DESC);
CREATE INDEX founder_messages_recipient_id_sender_id_idx
    ON founder_messages (recipient_id, sender_id) WHERE NOT is_read;

CREATE POLICY founder_messages_select_party ON founder_messages
    FOR SELECT TO authenticated
    USING (sender_id = (SELECT @private@.caller_id()) OR recipient_id = (SELECT @private@.caller_id()));
CREATE POLICY founder_messages_insert_sender ON founder_messages
    FOR INSERT TO authenticated
    WITH CHECK (sender_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'sender_id'));
-- The policy includes the sender, so that an upsert of an existing message succeeds. Triggers
-- ensure that only is_read changes, and that only the recipient changes it.
CREATE POLICY founder_messages_update_party ON founder_messages
    FOR UPDATE TO authenticated
    USING (sender_id = (SELECT @private@.caller_id()) OR recipient_id = (SELECT @private@.caller_id()))
    WITH CHECK (sender_id = (SELECT @private@.caller_id()) OR recipient_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('founder_messages',
    immutable => '{sender_id, recipient_id, content, metadata}',
    server => '{is_fred_facilitated, created_at}', initial => '{is_read}');
CREATE OR REPLACE TRIGGER founder_messages_create_profile
    AFTER INSERT ON founder_messages FOR EACH ROW EXECUTE FUNCTION create_profile('sender_id');
CREATE OR REPLACE FUNCTION sender(founder_messages) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @schema@.member_names n WHERE n.user_id = $1.sender_id
      AND (EXISTS (SELECT FROM @schema@.founder_messages t WHERE t.id = $1.id AND t.* *= $1)
           OR @private@.is_known_to_caller($1.sender_id));
END;
$$;
COMMENT ON FUNCTION sender(founder_messages) IS
$$Returns the name and picture of a message's sender.
Arguments:
- $1: A row of `founder_messages`.
Errors: None.
Example:
-- As Ada:
SELECT m.content, n.display_name FROM founder_messages m, sender(m) n;$$;
GRANT EXECUTE ON FUNCTION sender(founder_messages) TO authenticated, service_role;
CREATE OR REPLACE FUNCTION recipient(founder_messages) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @private@.recipient_name($1.recipient_id,
        EXISTS (SELECT FROM @schema@.founder_messages t WHERE t.id = $1.id AND t.* *= $1)) n;
END;
$$;
COMMENT ON FUNCTION recipient(founder_messages) IS
$$Returns the name and picture of a message's recipient.
Arguments:
- $1: A row of `founder_messages`.
Errors: None.
Example:
-- As Ben:
SELECT m.content, n.display_name FROM founder_messages m, recipient(m) n;$$;
GRANT EXECUTE ON FUNCTION recipient(founder_messages) TO authenticated, service_role;

-- Not even the service can mark a message as read for the recipient.
CREATE OR REPLACE FUNCTION refuse_reading_for_another() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF auth.uid() = OLD.sender_id AND OLD.is_read THEN
        -- A sender who sends the same message again does not know that it was read.
        NEW.is_read := true;
    ELSIF auth.uid() IS DISTINCT FROM OLD.recipient_id THEN
        RAISE EXCEPTION 'only %, who received message %, marks it as read', OLD.recipient_id, OLD.id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Ask as the recipient: mark_messages_read(sender_id).';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION refuse_reading_for_another() IS
    'Trigger: only the recipient sets is_read (42501).';
CREATE OR REPLACE TRIGGER founder_messages_refuse_reading_for_another
    BEFORE UPDATE ON founder_messages FOR EACH ROW WHEN (OLD.is_read <> NEW.is_read)
    EXECUTE FUNCTION refuse_reading_for_another();

-- A message takes this lock in shared mode, a block in exclusive mode. So no message is sent while
-- a block is being made. All pairs share 1,024 locks, because a bulk load of messages must not fill
-- the lock table.
CREATE OR REPLACE FUNCTION lock_pair(one uuid, other uuid, exclusively boolean) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    family CONSTANT integer := pg_catalog.hashtext($name$@schema@.founder_connections$name$);
    pair   CONSTANT integer := pg_catalog.hashtext(LEAST(one, other)::text || GREATEST(one, other)::text) & 1023;
BEGIN
    IF exclusively THEN
        PERFORM pg_catalog.pg_advisory_xact_lock(family, pair);
    ELSE
        PERFORM pg_catalog.pg_advisory_xact_lock_shared(family, pair);
    END IF;
END;
$$;
COMMENT ON FUNCTION lock_pair(uuid, uuid, boolean) IS
    'Lets messages between two people and a block of one by the other happen one after the other. For triggers.';

-- This runs as an AFTER trigger, so that an upsert and an UPDATE both lock the row before they call
-- lock_pair. With different orders they could deadlock.
CREATE OR REPLACE FUNCTION await_messages() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.lock_pair(NEW.requester_id, NEW.recipient_id, true);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION await_messages() IS
    'Trigger: a block waits for the messages of the pair that are being sent.';
CREATE OR REPLACE TRIGGER founder_connections_await_messages
    AFTER INSERT OR UPDATE ON founder_connections FOR EACH ROW WHEN (NEW.status = 'blocked')
    EXECUTE FUNCTION await_messages();

CREATE OR REPLACE FUNCTION refuse_unwanted_message() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    people_a_day CONSTANT integer := 20;
    connection   text;
BEGIN
    IF NOT @schema@.may_act_as(NEW.sender_id) THEN
        -- A policy of the application may admit an anonymous sign-in or a closed account, which would skip the checks below.
        IF community_core.is_anonymous_guest() OR auth.uid() IS DISTINCT FROM @private@.caller_id() THEN
            RAISE EXCEPTION 'nobody is signed in' USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in first.';
        END IF;
        RETURN NEW;  -- Row security refuses it.
    END IF;
    PERFORM @schema@.lock_pair(NEW.sender_id, NEW.recipient_id, false);
    SELECT c.status INTO connection FROM @schema@.founder_connections c
    WHERE LEAST(c.requester_id, c.recipient_id) = LEAST(NEW.sender_id, NEW.recipient_id)
      AND GREATEST(c.requester_id, c.recipient_id) = GREATEST(NEW.sender_id, NEW.recipient_id);
    IF connection = 'blocked' THEN
        RAISE EXCEPTION 'no message from % to %: one of them has blocked the other', NEW.sender_id, NEW.recipient_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'The person who blocked can call unblock_member.';
    ELSIF NOT @schema@.has_consent(NEW.recipient_id, 'messaging') THEN
        RAISE EXCEPTION '% does not take messages', NEW.recipient_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'A message needs the recipient''s consent of category messaging.';
    -- The service and the owner write for the application, to whom they want.
    ELSIF auth.uid() IS NULL OR connection = 'accepted' THEN
        RETURN NEW;
    ELSIF EXISTS (SELECT FROM @schema@.founder_messages m
                  WHERE m.sender_id = NEW.recipient_id AND m.recipient_id = NEW.sender_id) THEN
        RETURN NEW;
    ELSIF NOT EXISTS (SELECT FROM @schema@.consent_preferences c
                      WHERE c.user_id = NEW.recipient_id AND c.category = 'messaging' AND c.enabled) THEN
        RAISE EXCEPTION '% takes messages from connections only', NEW.recipient_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask for a connection with request_connection.';
    END IF;
    -- Serializes the messages of one sender, so that concurrent ones are counted.
    PERFORM pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext($name$@schema@.founder_messages$name$),
                                             pg_catalog.hashtext(NEW.sender_id::text));
    IF (SELECT count(DISTINCT m.recipient_id) FROM @schema@.founder_messages m
        WHERE m.sender_id = NEW.sender_id AND m.recipient_id <> NEW.recipient_id
          AND m.created_at > pg_catalog.now() - interval '24 hours'
          AND NOT EXISTS (SELECT FROM @schema@.founder_messages a
                          WHERE a.sender_id = m.recipient_id AND a.recipient_id = m.sender_id)) >= people_a_day THEN
        RAISE EXCEPTION 'you have written to % people within 24 hours who have not answered', people_a_day
            USING ERRCODE = 'insufficient_privilege', HINT = 'Try again tomorrow, or ask for a connection.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION refuse_unwanted_message() IS
    'Trigger: a message needs an accepted connection, the recipient''s consent or an earlier message from there. Neither may have blocked the other. To people who have not answered, a member writes 20 a day (42501).';
CREATE OR REPLACE TRIGGER founder_messages_refuse_unwanted
    BEFORE INSERT ON founder_messages
    FOR EACH ROW EXECUTE FUNCTION refuse_unwanted_message();

CREATE OR REPLACE FUNCTION mark_messages_read(sender_id uuid) RETURNS bigint
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    result bigint;
BEGIN
    WITH marked AS (
        UPDATE @schema@.founder_messages m SET is_read = true
        WHERE m.recipient_id = (SELECT auth.uid()) AND m.sender_id = mark_messages_read.sender_id
          AND NOT m.is_read
        RETURNING 1)
    SELECT count(*) FROM marked INTO result;
    RETURN result;
END;
$$;
COMMENT ON FUNCTION mark_messages_read(uuid) IS
$$Marks the caller's unread messages from one sender as read, and returns their number.
Arguments:
- sender_id: The sender, by the id of the account.
Errors: None.
Example:
-- As Ada:
SELECT mark_messages_read(:'ben');$$;
GRANT EXECUTE ON FUNCTION mark_messages_read(uuid) TO authenticated, service_role;
SELECT community_core.publish_realtime('founder_messages');

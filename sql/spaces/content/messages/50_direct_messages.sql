-- Threads of direct messages, one for each pair of people. A block closes the thread.

CREATE TABLE direct_messages (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    initiator_id    uuid                 DEFAULT auth.uid(),
    recipient_id    uuid,
    status          text        NOT NULL DEFAULT 'open',
    created_at      timestamptz NOT NULL DEFAULT now(),
    last_message_at timestamptz,
    CONSTRAINT direct_messages_pkey PRIMARY KEY (id),
    CONSTRAINT direct_messages_pair_check CHECK (initiator_id <> recipient_id),
    CONSTRAINT direct_messages_initiator_id_fkey
        FOREIGN KEY (initiator_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT direct_messages_recipient_id_fkey
        FOREIGN KEY (recipient_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT direct_messages_status_check CHECK (status IN ('open', 'blocked'))
);
COMMENT ON TABLE direct_messages IS
    'Threads of direct messages, one for each pair of people. Both people read the thread, and functions write it. When an account is deleted, its id becomes NULL, and the other person''s messages are retained.';
SELECT community_core.create_value_rules('direct_messages', quota => 'invitations');
-- In an adopted table these columns may be NOT NULL, but deleting an account sets them to NULL.
ALTER TABLE direct_messages ALTER initiator_id DROP NOT NULL, ALTER recipient_id DROP NOT NULL;
COMMENT ON COLUMN direct_messages.initiator_id IS 'The person who began the thread.';
COMMENT ON COLUMN direct_messages.status IS
    'blocked while either person has blocked the other; then neither can write. Set by a trigger.';
CREATE INDEX direct_messages_initiator_id_idx ON direct_messages (initiator_id, last_message_at);
CREATE INDEX direct_messages_recipient_id_idx ON direct_messages (recipient_id, last_message_at);
-- One thread per pair, in either direction. The condition leaves out a thread from which a person
-- has left.
CREATE UNIQUE INDEX direct_messages_pair_key
    ON direct_messages (LEAST(initiator_id, recipient_id), GREATEST(initiator_id, recipient_id))
    WHERE initiator_id <> recipient_id;

CREATE POLICY direct_messages_select_party ON direct_messages
    FOR SELECT TO authenticated
    USING (initiator_id = (SELECT @private@.caller_id())
           OR recipient_id = (SELECT @private@.caller_id()));
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON direct_messages FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('initiator_id');

CREATE OR REPLACE FUNCTION thread_with(other_id uuid) RETURNS direct_messages
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    thread @schema@.direct_messages;
BEGIN
    IF auth.uid() IS NULL THEN
        RAISE EXCEPTION 'nobody is signed in' USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in.';
    END IF;
    -- DO UPDATE, so that the thread that is there is locked and returned.
    INSERT INTO @schema@.direct_messages AS d (initiator_id, recipient_id) VALUES (auth.uid(), other_id)
    ON CONFLICT (LEAST(initiator_id, recipient_id), GREATEST(initiator_id, recipient_id)) WHERE initiator_id <> recipient_id
    DO UPDATE SET created_at = d.created_at
    RETURNING d.* INTO thread;
    RETURN thread;
END;
$$;
COMMENT ON FUNCTION thread_with(uuid) IS
    'Locks the thread of the caller and another person until the end of the transaction, and returns it. Creates it if there is none. Volatile. Errors: 23503 no such person, 23514 with oneself, 42501 not signed in. For the functions of messages.';

-- Serializes the creation of a thread with a block between the same two people. Otherwise neither
-- transaction would see the other's row, and the thread would not be marked as blocked.
CREATE OR REPLACE FUNCTION lock_pair(one uuid, other uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended(concat(least(one, other), greatest(one, other)), 0));
END;
$$;
COMMENT ON FUNCTION lock_pair(uuid, uuid) IS
    'Locks a pair of people until the end of the transaction. Volatile. For triggers of the module.';

CREATE OR REPLACE FUNCTION follow_block() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    block CONSTANT @schema@.blocks := CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
BEGIN
    PERFORM @schema@.lock_pair(block.blocker_id, block.blocked_id);
    PERFORM FROM @schema@.direct_messages d
    WHERE (d.initiator_id, d.recipient_id) IN ((block.blocker_id, block.blocked_id), (block.blocked_id, block.blocker_id))
    FOR NO KEY UPDATE;
    UPDATE @schema@.direct_messages d
    SET status = CASE WHEN @schema@.has_blocked(d.initiator_id, d.recipient_id) OR @schema@.has_blocked(d.recipient_id, d.initiator_id)
                      THEN 'blocked' ELSE 'open' END
    WHERE (d.initiator_id, d.recipient_id) IN ((block.blocker_id, block.blocked_id), (block.blocked_id, block.blocker_id));
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_block() IS
    'Trigger: the thread of two people is blocked while either has blocked the other.';
CREATE OR REPLACE TRIGGER blocks_follow
    AFTER INSERT OR DELETE ON blocks FOR EACH ROW EXECUTE FUNCTION follow_block();

CREATE OR REPLACE FUNCTION start_thread() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF num_nulls(NEW.initiator_id, NEW.recipient_id) > 0 THEN
        RAISE EXCEPTION 'a new thread needs two people' USING ERRCODE = 'not_null_violation', HINT = 'Name the initiator and the recipient.';
    END IF;
    PERFORM @schema@.lock_pair(NEW.initiator_id, NEW.recipient_id);
    IF @schema@.has_blocked(NEW.initiator_id, NEW.recipient_id) OR @schema@.has_blocked(NEW.recipient_id, NEW.initiator_id) THEN
        NEW.status := 'blocked';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION start_thread() IS
    'Trigger: a new thread is blocked where either has blocked the other before.';
CREATE OR REPLACE TRIGGER direct_messages_start
    BEFORE INSERT ON direct_messages FOR EACH ROW EXECUTE FUNCTION start_thread();

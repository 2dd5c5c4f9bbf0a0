-- Rules of delivery: a message goes only to the present number of a user who consents, and its
-- status only moves forward.

CREATE OR REPLACE FUNCTION @private@.is_sms_address(address text) RETURNS boolean
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT @schema@.phone_of(address) ~ '^([+]?[0-9]{3,15}(@[^@ ]+)?|(?!deleted:)[a-z]+:[^ ]+)$';
$$;
COMMENT ON FUNCTION @private@.is_sms_address(text) IS
    'Internal. Checks whether a text is a number, a short code or the address of a channel. A name with letters can only send. Immutable.';

CREATE OR REPLACE FUNCTION @private@.user_of_address(address text) RETURNS uuid
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- An erased user has the same text, deleted:<id>, in users and in the messages.
    RETURN @private@.user_of_phone(CASE WHEN address LIKE 'deleted:%' THEN address ELSE @schema@.phone_of(left(address, 200)) END);
END;
$$;
COMMENT ON FUNCTION @private@.user_of_address(text) IS
    'Internal. Returns the user of a message''s sender or recipient, even an erased one, or NULL. Stable.';

CREATE OR REPLACE FUNCTION @private@.address_obstacle(job sms_outbound_jobs) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    phones CONSTANT text[] := @private@.phone_spellings(@schema@.phone_of(job.to_e164));
BEGIN
    RETURN CASE
        WHEN EXISTS (SELECT FROM @schema@.users u WHERE (u.id = job.user_id OR u.phone_e164 IN (phones[1], phones[2])) AND NOT u.sms_consent)
            THEN 'no sms_consent'
        WHEN EXISTS (SELECT FROM @schema@.users u WHERE u.id = job.user_id AND u.deleted_at IS NOT NULL)
            THEN 'withheld: the user left'
        WHEN EXISTS (SELECT FROM @private@.former_user_identifiers f JOIN @schema@.users u ON u.id = f.person_id
                     WHERE f.person_id = job.user_id AND f.kind = 'number' AND f.value = ANY (phones) AND u.phone_e164 <> ALL (phones))
            THEN 'withheld: the user has another number'
        WHEN NOT @private@.is_sms_address(job.to_e164) THEN 'withheld: no phone number' END;
END;
$$;
COMMENT ON FUNCTION @private@.address_obstacle(sms_outbound_jobs) IS
    'Internal. Returns why a message must not go to its address, as last_error says it, or NULL. Stable.';

-- If the recipient has opted out or was deleted, the job is stored as failed. An error would also
-- roll back the messages to the rest of the group.
CREATE OR REPLACE FUNCTION require_sms_consent() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    obstacle CONSTANT text := @private@.address_obstacle(NEW);
BEGIN
    IF obstacle = 'withheld: no phone number' AND TG_OP = 'INSERT' THEN
        RAISE EXCEPTION 'a message cannot be sent to "%"', NEW.to_e164
            USING ERRCODE = 'check_violation', COLUMN = 'to_e164', HINT = 'Give a phone number with its country, such as +14155550100.';
    ELSIF obstacle IS NOT NULL THEN
        NEW.status := 'failed';
        NEW.last_error := obstacle;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION require_sms_consent() IS
    'Trigger: fails a pending job whose user has no sms_consent, has left or has another number. Refuses (23514) a new job without a number.';
CREATE OR REPLACE TRIGGER sms_outbound_jobs_require_consent
    BEFORE INSERT OR UPDATE OF status, attempts, user_id, to_e164 ON sms_outbound_jobs
    FOR EACH ROW WHEN (NEW.status = 'pending') EXECUTE FUNCTION require_sms_consent();

CREATE OR REPLACE FUNCTION stop_sms_jobs() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- The update fires require_sms_consent, which decides.
    UPDATE @schema@.sms_outbound_jobs j SET status = j.status
    WHERE j.status = 'pending' AND (j.user_id = NEW.id OR strpos(j.to_e164, right(NEW.phone_e164, 10)) > 0);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION stop_sms_jobs() IS
    'Trigger: ends the waiting jobs of a user who withdraws sms_consent.';
CREATE OR REPLACE TRIGGER users_stop_sms_jobs AFTER UPDATE OF sms_consent ON users
    FOR EACH ROW WHEN (OLD.sms_consent AND NOT NEW.sms_consent) EXECUTE FUNCTION stop_sms_jobs();

CREATE OR REPLACE FUNCTION @private@.leave_former_number() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.sms_outbound_jobs j SET status = 'failed', last_error = 'withheld: the user has another number'
    WHERE j.status = 'pending' AND coalesce(j.user_id, NEW.id) = NEW.id AND strpos(j.to_e164, right(OLD.phone_e164, 10)) > 0
      AND @schema@.phone_of(j.to_e164) = ANY (@private@.phone_spellings(OLD.phone_e164))
      AND @schema@.phone_of(j.to_e164) <> ALL (@private@.phone_spellings(NEW.phone_e164));
    -- A code that went to the former number must not verify the new one.
    UPDATE @schema@.otp_sessions o SET expires_at = now() WHERE o.user_id = NEW.id AND o.verified_at IS NULL AND o.expires_at > now();
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.leave_former_number() IS
    'Internal. Trigger: ends the waiting jobs to a user''s former number, and the open one-time code.';
CREATE OR REPLACE TRIGGER users_leave_former_number AFTER UPDATE OF phone_e164 ON users
    FOR EACH ROW WHEN (OLD.phone_e164 <> NEW.phone_e164 AND NEW.state <> 'deleted')
    EXECUTE FUNCTION @private@.leave_former_number();

-- The new row has the sender "unknown" and no body, because a job has no sender and retains the
-- body itself. The INSERT is an upsert, because the provider's callback may already have added the
-- message.
CREATE OR REPLACE FUNCTION @private@.record_sent_message() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.sms_messages AS m
        (user_id, direction, from_e164, to_e164, twilio_message_sid, correlation_id, status, last_status_at)
    SELECT coalesce(NEW.user_id, @private@.user_of_address(NEW.to_e164)), 'out', 'unknown',
           -- A job of an earlier release can have a number that the rules refuse today.
           coalesce(community_core.clean_value('phone', NEW.to_e164), 'unknown'), NEW.twilio_message_sid, NEW.correlation_id, 'accepted', now()
    ON CONFLICT (twilio_message_sid) DO UPDATE
    SET user_id = coalesce(m.user_id, excluded.user_id), correlation_id = coalesce(m.correlation_id, excluded.correlation_id)
    WHERE m.direction = 'out';
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.record_sent_message() IS
    'Internal. Trigger: adds the message that a job has sent to sms_messages, where status callbacks find it.';
CREATE OR REPLACE TRIGGER sms_outbound_jobs_record_message
    AFTER UPDATE OF status ON sms_outbound_jobs
    FOR EACH ROW
    WHEN (OLD.status <> 'sent' AND NEW.status = 'sent' AND NEW.twilio_message_sid IS NOT NULL)
    EXECUTE FUNCTION @private@.record_sent_message();

CREATE OR REPLACE FUNCTION @private@.replace_sent_message() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    sent @schema@.sms_messages;
BEGIN
    DELETE FROM @schema@.sms_messages m
    WHERE m.twilio_message_sid = NEW.twilio_message_sid AND m.direction = 'out' AND m.from_e164 = 'unknown' AND m.body_ciphertext IS NULL
    RETURNING m.* INTO sent;
    IF FOUND THEN
        NEW.user_id := coalesce(NEW.user_id, sent.user_id);
        NEW.correlation_id := coalesce(NEW.correlation_id, sent.correlation_id);
        IF sent.to_e164 LIKE 'deleted:%' THEN
            NEW.to_e164 := sent.to_e164;
        END IF;
        IF NEW.status IS NULL OR @private@.sms_stage(NEW.status) < @private@.sms_stage(sent.status) THEN
            NEW.status := sent.status;
            NEW.last_status_at := sent.last_status_at;
        END IF;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.replace_sent_message() IS
    'Internal. Trigger: the application''s own row of a sent message takes the place of the one that its job added.';
CREATE OR REPLACE TRIGGER sms_messages_replace_sent BEFORE INSERT ON sms_messages
    FOR EACH ROW WHEN (NEW.direction = 'out' AND NEW.from_e164 <> 'unknown')
    EXECUTE FUNCTION @private@.replace_sent_message();

CREATE OR REPLACE FUNCTION @private@.sms_stage(status text) RETURNS jsonb
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT '{"accepted": 1, "scheduled": 2, "queued": 3, "sending": 4, "receiving": 4, "sent": 5, "partially_delivered": 6,
             "delivered": 7, "undelivered": 7, "failed": 7, "canceled": 7, "received": 7, "read": 8}'::jsonb -> status;
$$;
COMMENT ON FUNCTION @private@.sms_stage(text) IS
    'Internal. Returns the place of a status of Twilio in a message''s life, or NULL. Immutable.';

-- Twilio's status callbacks can arrive in any order.
CREATE OR REPLACE FUNCTION keep_latest_sms_status() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF @private@.sms_stage(NEW.status) < @private@.sms_stage(OLD.status) THEN
        NEW.status := OLD.status;
        NEW.last_status_at := OLD.last_status_at;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_latest_sms_status() IS
    'Trigger: ignores a status of an earlier stage, such as sent after delivered. A status that Twilio does not define is stored.';
CREATE OR REPLACE TRIGGER sms_messages_keep_latest_status BEFORE UPDATE OF status ON sms_messages
    FOR EACH ROW EXECUTE FUNCTION keep_latest_sms_status();

CREATE OR REPLACE FUNCTION @private@.refuse_second_spelling() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.phone_e164 IS DISTINCT FROM OLD.phone_e164 AND EXISTS (
        SELECT FROM @schema@.users u WHERE u.phone_e164 = ANY (@private@.phone_spellings(NEW.phone_e164)) AND u.id <> NEW.id) THEN
        RAISE EXCEPTION 'another user has this phone number'
            USING ERRCODE = 'unique_violation', CONSTRAINT = 'users_phone_e164_uniq', HINT = 'Look for the user under +52 and +521.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.refuse_second_spelling() IS
    'Internal. Trigger: refuses (23505) the other spelling of a stored Mexican number.';
CREATE OR REPLACE TRIGGER users_refuse_second_spelling AFTER INSERT OR UPDATE OF phone_e164 ON users
    FOR EACH ROW WHEN (NEW.phone_e164 LIKE '+52%')
    EXECUTE FUNCTION @private@.refuse_second_spelling();

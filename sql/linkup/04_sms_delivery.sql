-- Rules of delivery: users without sms_consent get no message, and a message's status only moves forward.

-- Raises no error, so that one recipient does not stop the messages of a whole group.
CREATE OR REPLACE FUNCTION require_sms_consent() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    phone CONSTANT text := @schema@.phone_of(NEW.to_e164);
BEGIN
    IF EXISTS (SELECT FROM @schema@.users u WHERE (u.id = NEW.user_id OR u.phone_e164 = phone) AND NOT u.sms_consent) THEN
        NEW.status := 'failed';
        NEW.last_error := 'no sms_consent';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION require_sms_consent() IS
    'Trigger: fails a pending job whose user_id or number is that of a user without sms_consent.';
CREATE OR REPLACE TRIGGER sms_outbound_jobs_require_consent
    BEFORE INSERT OR UPDATE OF status, attempts, user_id, to_e164 ON sms_outbound_jobs
    FOR EACH ROW WHEN (NEW.status = 'pending') EXECUTE FUNCTION require_sms_consent();

CREATE OR REPLACE FUNCTION stop_sms_jobs() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- The update fires require_sms_consent, which decides.
    UPDATE @schema@.sms_outbound_jobs j SET status = j.status
    WHERE j.status = 'pending' AND (j.user_id = NEW.id OR strpos(j.to_e164, NEW.phone_e164) > 0);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION stop_sms_jobs() IS 'Trigger: ends the waiting jobs of a user who withdraws sms_consent.';
CREATE OR REPLACE TRIGGER users_stop_sms_jobs AFTER UPDATE OF sms_consent ON users
    FOR EACH ROW WHEN (OLD.sms_consent AND NOT NEW.sms_consent) EXECUTE FUNCTION stop_sms_jobs();

-- Twilio's status callbacks can arrive in any order.
CREATE OR REPLACE FUNCTION keep_latest_sms_status() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    stages CONSTANT jsonb := '{"accepted": 1, "scheduled": 2, "queued": 3, "sending": 4, "receiving": 4, "sent": 5,
        "partially_delivered": 6, "delivered": 7, "undelivered": 7, "failed": 7, "canceled": 7, "received": 7, "read": 8}';
BEGIN
    IF stages -> NEW.status < stages -> OLD.status THEN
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

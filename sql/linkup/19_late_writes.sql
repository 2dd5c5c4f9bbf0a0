-- Keeps the personal data of an erased user out of rows that are written after or during the erasure,
-- such as Twilio's status callback, a farewell text or Stripe's last invoice. The write succeeds
-- without that data, because a provider would repeat a refused webhook for days.

-- The links to Stripe's customers are deleted with the row of their user, often seconds before
-- Stripe reports the end of the subscription and of the customer.
CREATE TABLE @private@.erased_stripe_customers (
    stripe_customer_id text NOT NULL,
    CONSTRAINT erased_stripe_customers_pkey PRIMARY KEY (stripe_customer_id)
);
COMMENT ON TABLE @private@.erased_stripe_customers IS
    'The Stripe customers of erased users whose row in users was deleted.';

CREATE OR REPLACE FUNCTION @private@.remember_erased_customers() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @private@.erased_stripe_customers (stripe_customer_id)
    SELECT c.stripe_customer_id FROM @private@.all_stripe_customers c WHERE c.user_id = OLD.id
    ON CONFLICT DO NOTHING;
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION @private@.remember_erased_customers() IS
    'Internal. Trigger: keeps the ids of a user''s Stripe customers when the row of the user is deleted.';
CREATE OR REPLACE TRIGGER users_remember_erased_customers BEFORE DELETE ON users
    FOR EACH ROW EXECUTE FUNCTION @private@.remember_erased_customers();

CREATE OR REPLACE FUNCTION @private@.user_of_row(relation name, user_column text, fields jsonb)
RETURNS uuid
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    payload CONSTANT jsonb := fields -> 'payload';
    person  uuid := fields ->> user_column;
    -- It would otherwise have the collation "C" of `relation`, which the index on the customers cannot serve.
    named   text COLLATE "default";
BEGIN
    IF person IS NOT NULL THEN
        RETURN person;
    ELSIF relation IN ('sms_messages', 'sms_outbound_jobs') THEN
        RETURN @private@.user_of_address(fields ->> CASE fields ->> 'direction' WHEN 'in' THEN 'from_e164' ELSE 'to_e164' END);
    ELSIF relation = 'message_events' THEN
        SELECT coalesce(m.user_id, @private@.user_of_address(CASE m.direction WHEN 'in' THEN m.from_e164 ELSE m.to_e164 END))
        INTO person FROM @schema@.sms_messages m WHERE m.twilio_message_sid = coalesce(payload ->> 'MessageSid', payload ->> 'SmsSid');
        RETURN coalesce(person, @private@.user_of_address(payload ->> 'From'), @private@.user_of_address(payload ->> 'To'));
    ELSIF relation = 'stripe_events' THEN
        named := coalesce(@private@.customer_of_event(payload), payload #>> '{data,object,id}');
        SELECT c.user_id INTO person FROM @private@.all_stripe_customers c WHERE c.stripe_customer_id = named;
        -- A checkout names its user before its customer is linked.
        person := coalesce(person, (@private@.users_in_event(payload))[1]);
    END IF;
    RETURN person;
END;
$$;
COMMENT ON FUNCTION @private@.user_of_row(name, text, jsonb) IS
    'Internal. Returns the user whom a row concerns, or NULL. Without a value in user_column, it finds the user by the address, the MessageSid or the Stripe customer. Stable.';

CREATE OR REPLACE FUNCTION @private@.keep_erased() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    written CONSTANT jsonb := to_jsonb(NEW);
    former  CONSTANT jsonb := CASE TG_OP WHEN 'UPDATE' THEN to_jsonb(OLD) END;
    address CONSTANT text := CASE written ->> 'direction' WHEN 'in' THEN 'from_e164' ELSE 'to_e164' END;
    former_person uuid;
    person        uuid;
    gone          text;
BEGIN
    former_person := @private@.user_of_row(TG_TABLE_NAME, TG_ARGV[0], former);
    person := coalesce((written ->> TG_ARGV[0])::uuid, former_person, @private@.user_of_row(TG_TABLE_NAME, TG_ARGV[0], written));
    -- Waits for a concurrent erasure, which cannot see this row: see lock_for_deletion. An erasure waits for a row that
    -- already was the user's, so the lock would deadlock there.
    IF person IS DISTINCT FROM former_person THEN
        PERFORM FROM @schema@.users u WHERE u.id = person FOR KEY SHARE;
    END IF;
    SELECT 'deleted:' || u.id INTO gone FROM @schema@.users u WHERE u.id = person AND u.state = 'deleted';
    -- The address still shows the erasure after the row of users is deleted.
    gone := coalesce(gone, substring(former ->> address FROM '^deleted:.*'), substring(written ->> address FROM '^deleted:.*'));
    -- So do an event's message and its customer, unless that belongs to another user by now.
    IF gone IS NULL AND TG_TABLE_NAME = 'message_events' THEN
        SELECT substring(CASE m.direction WHEN 'in' THEN m.from_e164 ELSE m.to_e164 END FROM '^deleted:.*') INTO gone
        FROM @schema@.sms_messages m
        WHERE m.twilio_message_sid = coalesce(NEW.payload ->> 'MessageSid', NEW.payload ->> 'SmsSid') AND NEW.user_id IS NULL;
    ELSIF gone IS NULL AND TG_TABLE_NAME = 'stripe_events' THEN
        SELECT 'deleted:' INTO gone FROM @private@.erased_stripe_customers c
        WHERE c.stripe_customer_id IN (NEW.payload #>> '{data,object,customer}', NEW.payload #>> '{data,previous_attributes,customer}',
                                       NEW.payload #>> '{data,object,id}')
          AND NOT EXISTS (SELECT FROM @schema@.users u WHERE u.id = person);
    END IF;
    IF gone IS NULL THEN
        RETURN NEW;
    END IF;

    NEW := jsonb_populate_record(NEW, TG_ARGV[1]::jsonb);
    CASE TG_TABLE_NAME
        WHEN 'users' THEN
            NEW.phone_e164 := gone;
            IF OLD.phone_hash = encode(sha256(convert_to(gone, 'UTF8')), 'hex') THEN
                NEW.phone_hash := OLD.phone_hash;
            END IF;
        WHEN 'sms_messages' THEN
            NEW := jsonb_populate_record(NEW, jsonb_build_object(address, gone));
        WHEN 'sms_outbound_jobs' THEN
            NEW.to_e164 := gone;
            -- An error of the gateway names the number.
            IF NEW.status <> 'sent' AND (NEW.status = 'pending' OR NEW.last_error IS NOT NULL) THEN
                NEW.status := 'failed';
                NEW.last_error := 'withheld: the user left';
            ELSE
                NEW.last_error := NULL;
            END IF;
        WHEN 'stripe_events' THEN
            -- An adopted or older review is still whole, and this charge may be the first event to name its customer.
            UPDATE @schema@.stripe_events e SET payload = @schema@.without_person(e.payload)
            WHERE TG_OP = 'INSERT'
              AND coalesce(e.payload #>> '{data,object,charge}', e.payload #>> '{data,object,id}') = NEW.payload #>> '{data,object,id}'
              AND e.payload #>> '{data,object,customer}' IS NULL AND e.payload <> @schema@.without_person(e.payload);
            NEW.payload := @schema@.without_person(NEW.payload);
        ELSE
    END CASE;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.keep_erased() IS
    'Internal. Trigger with arguments (column of the user, values as JSON): a row of an erased user gets these values, and loses the number.';

-- The names sort after those of the triggers that refuse a write or fill in its user.
CREATE OR REPLACE TRIGGER users_stay_erased
    BEFORE UPDATE OF phone_e164, phone_hash, first_name, last_name, birthday, email ON users
    FOR EACH ROW WHEN (OLD.phone_e164 = 'deleted:' || OLD.id)
    EXECUTE FUNCTION @private@.keep_erased('id',
        '{"first_name": "Deleted", "last_name": "User", "birthday": "1900-01-01", "email": null}');
CREATE OR REPLACE TRIGGER sms_messages_stay_erased
    BEFORE INSERT OR UPDATE OF user_id, from_e164, to_e164, body_ciphertext ON sms_messages
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('user_id',
        '{"body_ciphertext": null, "body_iv": null, "body_tag": null}');
CREATE OR REPLACE TRIGGER sms_outbound_jobs_stay_erased
    BEFORE INSERT OR UPDATE OF user_id, to_e164, body_ciphertext, last_error ON sms_outbound_jobs
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('user_id',
        '{"body_ciphertext": null, "body_iv": null, "body_tag": null}');
CREATE OR REPLACE TRIGGER message_events_stay_erased
    BEFORE INSERT OR UPDATE OF user_id, payload ON message_events
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('user_id', '{"payload": {}}');
CREATE OR REPLACE TRIGGER stripe_events_stay_erased
    BEFORE INSERT OR UPDATE OF payload ON stripe_events
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('', '{}');
CREATE OR REPLACE TRIGGER domain_events_stay_erased
    BEFORE INSERT OR UPDATE OF entity_id, payload ON domain_events
    FOR EACH ROW WHEN (NEW.payload <> '{}')
    EXECUTE FUNCTION @private@.keep_erased('entity_id', '{"payload": {}}');
CREATE OR REPLACE TRIGGER conversation_sessions_stay_erased
    BEFORE INSERT OR UPDATE OF user_id, state_token ON conversation_sessions
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('user_id', '{"state_token": "idle"}');
CREATE OR REPLACE TRIGGER profiles_stay_erased
    BEFORE INSERT OR UPDATE ON profiles
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('user_id',
        '{"fingerprint": {}, "activity_patterns": [], "boundaries": {}, "preferences": {},
          "active_intent": null, "last_interview_step": null}');
CREATE OR REPLACE TRIGGER profile_events_stay_erased
    BEFORE INSERT OR UPDATE OF user_id, payload ON profile_events
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('user_id', '{"payload": {}}');
CREATE OR REPLACE TRIGGER linkups_stay_erased
    BEFORE UPDATE OF venue, canceled_reason ON linkups
    FOR EACH ROW
    EXECUTE FUNCTION @private@.keep_erased('initiator_user_id',
        '{"venue": null, "canceled_reason": null}');
CREATE OR REPLACE TRIGGER linkup_invites_stay_erased
    BEFORE INSERT OR UPDATE OF offered_options, selected_option ON linkup_invites
    FOR EACH ROW WHEN (NEW.offered_options IS NOT NULL OR NEW.selected_option IS NOT NULL)
    EXECUTE FUNCTION @private@.keep_erased('invited_user_id',
        '{"offered_options": null, "selected_option": null}');
CREATE OR REPLACE TRIGGER linkup_outcomes_stay_erased
    BEFORE INSERT OR UPDATE OF feedback ON linkup_outcomes
    FOR EACH ROW WHEN (NEW.feedback IS NOT NULL)
    EXECUTE FUNCTION @private@.keep_erased('user_id', '{"feedback": null}');
CREATE OR REPLACE TRIGGER safety_reports_stay_erased
    BEFORE INSERT ON safety_reports
    FOR EACH ROW WHEN (NEW.reporter_phone_hash IS NOT NULL)
    EXECUTE FUNCTION @private@.keep_erased('reporter_user_id', '{"reporter_phone_hash": null}');
CREATE OR REPLACE TRIGGER safety_incidents_stay_erased
    BEFORE INSERT ON safety_incidents
    FOR EACH ROW WHEN (NEW.reporter_phone_hash IS NOT NULL)
    EXECUTE FUNCTION @private@.keep_erased('reporter_user_id', '{"reporter_phone_hash": null}');

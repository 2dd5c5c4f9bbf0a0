-- Remembers a user's former names and numbers, and removes a user who leaves from reports, events
-- and messages.

CREATE TABLE @private@.former_user_identifiers (
    person_id uuid        NOT NULL,
    kind      text        NOT NULL,
    value     text        NOT NULL,
    until     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT former_user_identifiers_pkey PRIMARY KEY (person_id, kind, value),
    CONSTRAINT former_user_identifiers_person_id_fkey
        FOREIGN KEY (person_id) REFERENCES @schema@.users (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.former_user_identifiers IS
    'Former names, addresses and numbers of users. They are deleted when the user is erased.';

CREATE OR REPLACE FUNCTION user_identifiers(person users) RETURNS TABLE (kind text, value text)
LANGUAGE sql IMMUTABLE ROWS 4 SET search_path = pg_catalog, pg_temp AS $$
    VALUES ('name', person.first_name::text), ('name', person.last_name), ('number', person.phone_e164)
    UNION ALL SELECT 'unconfirmed address', person.email::text WHERE person.email::text LIKE '%_@_%'
$$;
COMMENT ON FUNCTION user_identifiers(users) IS
    'Returns the names, the number and the address in a row of users. Immutable. For other functions.';

CREATE OR REPLACE FUNCTION remember_user() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.remember_identifier('former_user_identifiers', NEW.id, i.kind, i.value)
    FROM (SELECT * FROM @schema@.user_identifiers(OLD) EXCEPT SELECT * FROM @schema@.user_identifiers(NEW)) i;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION remember_user() IS
    'Trigger: remembers the identifiers that a user loses, but for those that the erasure removes.';
-- Triggers fire in the order of their names. This one must store the former values before
-- users_follow_soft_deletion erases the user.
CREATE OR REPLACE TRIGGER users_collect_identifiers
    AFTER UPDATE OF first_name, last_name, phone_e164, email ON users
    FOR EACH ROW WHEN (NEW.phone_e164 NOT LIKE 'deleted:%') EXECUTE FUNCTION remember_user();

CREATE OR REPLACE FUNCTION redacted(document jsonb, names text[], phones text[]) RETURNS jsonb
LANGUAGE sql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT community_core.redact_document(document, names, phones, 'record', '[deleted]')
$$;
COMMENT ON FUNCTION redacted(jsonb, text[], text[]) IS
    'Replaces names, and the numbers, addresses and ids in phones, by [deleted]. Immutable. For people who leave.';

-- A fast substring search excludes most documents. The slower redaction then checks for a whole
-- word, so that the key cus_1 does not match cus_12.
CREATE OR REPLACE FUNCTION has_any(document jsonb, keys text[]) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    written CONSTANT text := lower(document::text);
    key     text;
BEGIN
    FOREACH key IN ARRAY keys LOOP
        IF strpos(written, lower(ltrim(key, '+'))) > 0 THEN
            -- Providers send forms, in which %2B stands for the plus of a number.
            document := replace(written, '%2b', '+');
            RETURN document <> @schema@.redacted(document, '{}', keys);
        END IF;
    END LOOP;
    RETURN false;
END;
$$;
COMMENT ON FUNCTION has_any(jsonb, text[]) IS
    'Checks whether a document has one of these numbers, addresses or ids. Immutable. For people who leave.';

CREATE OR REPLACE FUNCTION erase_from_events(person uuid, names text[], keys text[],
                                             unconfirmed text[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    contacts CONSTANT text[] := keys || unconfirmed;
    own      CONSTANT uuid[] := person || ARRAY(
        SELECT p.id FROM @schema@.profiles p WHERE p.user_id = person
        UNION ALL SELECT m.auth_user_id FROM @schema@.auth_user_map m WHERE m.user_id = person);
    tied     CONSTANT uuid[] := ARRAY(
        SELECT i.id FROM @schema@.linkup_invites i WHERE i.invited_user_id = person
        UNION ALL SELECT l.id FROM @schema@.linkups l WHERE l.initiator_user_id = person
        UNION ALL SELECT s.id FROM @schema@.subscriptions s WHERE s.user_id = person);
BEGIN
    UPDATE @schema@.domain_events e
    SET payload = CASE WHEN e.entity_id = ANY (own) THEN '{}'
                       WHEN e.entity_id = ANY (tied) OR @schema@.has_any(e.payload, own::text[])
                       THEN @schema@.redacted(e.payload, names, contacts)
                       ELSE @schema@.redacted(e.payload, '{}', keys) END
    WHERE e.payload <> '{}' AND (e.entity_id = ANY (own || tied) OR @schema@.has_any(e.payload, keys));
    -- People write an unconfirmed address themselves, so it counts in no event of another user.
    UPDATE @schema@.message_events e
    SET payload = CASE WHEN coalesce(e.user_id, person) = person THEN '{}'
                       WHEN @schema@.has_any(e.payload, own::text[]) THEN @schema@.redacted(e.payload, names, keys)
                       ELSE @schema@.redacted(e.payload, '{}', keys) END
    WHERE e.user_id = person OR @schema@.has_any(e.payload, CASE WHEN e.user_id IS NULL THEN contacts ELSE keys END);
    -- A stored dispute or review that keep_erased has not seen can have the person's name, street and IP address.
    UPDATE @schema@.stripe_events e SET payload = @schema@.without_person(e.payload)
    WHERE e.payload #>> '{data,object,customer}' IS NULL AND e.payload <> @schema@.without_person(e.payload)
      AND (@private@.customer_of_event(e.payload) = ANY (keys) OR e.payload #>> '{data,object,payment_intent}' IN (
               SELECT paid.payload #>> '{data,object,payment_intent}' FROM @schema@.stripe_events paid
               WHERE paid.payload #>> '{data,object,customer}' = ANY (keys)));
    UPDATE @schema@.stripe_events e
    SET payload = CASE WHEN EXISTS (SELECT FROM @private@.all_stripe_customers c
                                    WHERE c.stripe_customer_id IN (e.payload #>> '{data,object,customer}', e.payload #>> '{data,object,id}')
                                      AND c.user_id <> person)
                       THEN @schema@.redacted(e.payload, '{}', keys) ELSE @schema@.without_person(e.payload) END
    WHERE @schema@.has_any(e.payload, contacts);
END;
$$;
COMMENT ON FUNCTION erase_from_events(uuid, text[], text[], text[]) IS
    'Removes a user from the payloads of events. keys: the ids, numbers and confirmed addresses. Volatile. For erase_copies.';

CREATE OR REPLACE FUNCTION erase_from_messages(person users, phones text[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    gone CONSTANT text := 'deleted:' || person.id;
BEGIN
    UPDATE @schema@.sms_messages m
    SET body_ciphertext = NULL, body_iv = NULL, body_tag = NULL,
        from_e164 = CASE WHEN @schema@.phone_of(m.from_e164) = ANY (phones) OR (m.user_id = person.id AND m.direction = 'in')
                         THEN gone ELSE m.from_e164 END,
        to_e164 = CASE WHEN @schema@.phone_of(m.to_e164) = ANY (phones) OR (m.user_id = person.id AND m.direction = 'out')
                       THEN gone ELSE m.to_e164 END
    WHERE m.user_id = person.id
       OR (m.user_id IS NULL AND ARRAY[@schema@.phone_of(m.from_e164), @schema@.phone_of(m.to_e164)] && phones);
    UPDATE @schema@.sms_outbound_jobs j
    SET body_ciphertext = NULL, body_iv = NULL, body_tag = NULL, to_e164 = gone,
        status = CASE j.status WHEN 'pending' THEN 'failed' ELSE j.status END,
        -- An error of the gateway names the number.
        last_error = CASE j.status WHEN 'pending' THEN 'withheld: the user left' END
    WHERE j.user_id = person.id OR (j.user_id IS NULL AND @schema@.phone_of(j.to_e164) = ANY (phones));
END;
$$;
COMMENT ON FUNCTION erase_from_messages(users, text[]) IS
    'Removes the bodies and numbers from a user''s messages on every channel. Volatile. For erase_copies.';

-- This is a trigger, because updates made by triggers are exempt from the size limits of
-- create_value_rules. Redaction can make a document longer than its limit.
CREATE OR REPLACE FUNCTION erase_copies() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person    CONSTANT @schema@.users := OLD;
    account   CONSTANT uuid := (SELECT m.auth_user_id FROM @schema@.auth_user_map m WHERE m.user_id = person.id);
    names     text[];
    phones    text[];
    addresses text[];
    contacts  text[];
    keys      text[];
BEGIN
    -- The person's messages show former numbers too. One that another user has now is that user's.
    SELECT array_agg(i.value) FILTER (WHERE i.kind = 'name') || @schema@.known_names(account),
           array_agg(i.value) FILTER (WHERE i.kind = 'number' AND i.value ~ '[0-9]{7}' AND NOT EXISTS (
               SELECT FROM @schema@.users u WHERE u.phone_e164 = i.value AND u.id <> person.id)),
           array_agg(i.value) FILTER (WHERE i.kind = 'unconfirmed address'),
           array_agg(i.value) FILTER (WHERE i.kind <> 'name') || @schema@.known_contacts(account)
    INTO names, phones, addresses, contacts
    FROM (SELECT * FROM @schema@.user_identifiers(person)
          UNION SELECT 'number', unnest(@private@.phone_spellings(person.phone_e164))
          UNION SELECT f.kind, f.value FROM @private@.former_user_identifiers f WHERE f.person_id = person.id
          UNION SELECT 'number', @schema@.phone_of(CASE m.direction WHEN 'in' THEN m.from_e164 ELSE m.to_e164 END)
                FROM @schema@.sms_messages m WHERE m.user_id = person.id
          UNION SELECT 'number', @schema@.phone_of(j.to_e164) FROM @schema@.sms_outbound_jobs j WHERE j.user_id = person.id) i;
    keys := phones || ARRAY[person.id, account]::text[] || ARRAY(
        SELECT c.stripe_customer_id::text FROM @private@.all_stripe_customers c WHERE c.user_id = person.id
        UNION ALL SELECT a.address FROM @schema@.known_addresses(account) a);

    -- Reports stay as evidence, without their reporter's names, addresses and numbers.
    UPDATE @schema@.safety_reports r SET details = @schema@.redacted(r.details, names, contacts)
    WHERE r.reporter_user_id = person.id OR r.reporter_phone_hash = person.phone_hash;
    UPDATE @schema@.safety_incidents i SET details = @schema@.redacted(i.details, names, contacts)
    WHERE (i.reporter_user_id = person.id OR i.reporter_phone_hash = person.phone_hash)
      AND i.details <> @schema@.redacted(i.details, names, contacts);
    UPDATE @schema@.linkups l SET brief = community_core.redact_document(l.brief, names, contacts)
    WHERE l.initiator_user_id = person.id AND l.brief <> community_core.redact_document(l.brief, names, contacts);
    UPDATE @schema@.linkup_invite_explanations e SET explainability = @schema@.redacted(e.explainability, names, contacts)
    FROM @schema@.linkup_invites i JOIN @schema@.linkups l ON l.id = i.linkup_id
    WHERE i.id = e.invite_id AND l.initiator_user_id = person.id;
    PERFORM @schema@.erase_from_events(person.id, names, keys, addresses);
    PERFORM @schema@.erase_from_messages(person, phones);
    DELETE FROM @private@.former_user_identifiers f WHERE f.person_id = person.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION erase_copies() IS
    'Trigger: removes a user''s names, addresses and numbers, former ones too, from reports, events and messages.';
-- The name sorts before users_forget_phone_hash, which removes the hash that finds a report.
CREATE OR REPLACE TRIGGER users_erase_copies AFTER UPDATE OF phone_e164 ON users
    FOR EACH ROW WHEN (NEW.phone_e164 = 'deleted:' || NEW.id AND OLD.phone_e164 <> NEW.phone_e164)
    EXECUTE FUNCTION erase_copies();

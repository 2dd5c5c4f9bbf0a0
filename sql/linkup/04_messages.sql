-- Text messages in and out. Each is stored once, with an encrypted body.

CREATE TABLE conversation_sessions (
    id                       uuid              NOT NULL DEFAULT gen_random_uuid(),
    user_id                  uuid              NOT NULL,
    mode                     conversation_mode NOT NULL DEFAULT 'idle',
    state_token              text              NOT NULL DEFAULT 'idle',
    expires_at               timestamptz,
    last_inbound_message_sid text,
    created_at               timestamptz       NOT NULL DEFAULT now(),
    updated_at               timestamptz       NOT NULL DEFAULT now(),
    CONSTRAINT conversation_sessions_pkey PRIMARY KEY (id),
    CONSTRAINT conversation_one_per_user UNIQUE (user_id),
    CONSTRAINT conversation_sessions_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE conversation_sessions IS
    'The state of each user''s conversation: the question that the next inbound message answers.';
CREATE INDEX conversation_sessions_mode_idx ON conversation_sessions (mode);
CREATE POLICY conversation_sessions_select_own ON conversation_sessions
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));

CREATE TABLE sms_messages (
    id                 uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id            uuid,
    direction          text        NOT NULL,
    from_e164          text        NOT NULL,
    to_e164            text        NOT NULL,
    twilio_message_sid text        NOT NULL,
    body_ciphertext    bytea,
    body_iv            bytea,
    body_tag           bytea,
    key_version        int         NOT NULL DEFAULT 1,
    media_count        int         NOT NULL DEFAULT 0,
    status             text,
    last_status_at     timestamptz,
    correlation_id     uuid,
    created_at         timestamptz NOT NULL DEFAULT now(),
    updated_at         timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT sms_messages_pkey PRIMARY KEY (id),
    CONSTRAINT sms_messages_twilio_sid_uniq UNIQUE (twilio_message_sid),
    CONSTRAINT sms_messages_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE SET NULL,
    CONSTRAINT sms_messages_direction_check CHECK (direction IN ('in', 'out')),
    CONSTRAINT sms_messages_media_count_check CHECK (media_count >= 0)
);
-- body_iv and body_tag are optional, because a ciphertext can contain them. They require a
-- ciphertext, because the retention policy removes all three together. NOT VALID spares an upgrade
-- the table scan: the constraint of earlier releases was stricter.
ALTER TABLE sms_messages ADD CONSTRAINT sms_messages_body_check
    CHECK (body_ciphertext IS NOT NULL OR num_nonnulls(body_iv, body_tag) = 0) NOT VALID;
COMMENT ON TABLE sms_messages IS
    'Inbound and outbound text messages, with one row for each Twilio MessageSid. The application encrypts the body with the key in key_version. A retention policy removes the body and keeps the row.';
SELECT community_core.create_value_rules('sms_messages',
    '{"from_e164": "phone", "to_e164": "phone"}');
CREATE INDEX sms_messages_user_idx ON sms_messages (user_id);
CREATE INDEX sms_messages_created_idx ON sms_messages (created_at);
-- Retention and status() skip the messages whose text is gone already.
CREATE INDEX sms_messages_with_body_idx ON sms_messages (created_at)
    WHERE body_ciphertext IS NOT NULL OR body_iv IS NOT NULL OR body_tag IS NOT NULL;
CREATE INDEX sms_messages_direction_idx ON sms_messages (direction);
CREATE POLICY sms_messages_select_own ON sms_messages
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));

CREATE TABLE sms_outbound_jobs (
    id                 uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id            uuid,
    to_e164            text        NOT NULL,
    body_ciphertext    bytea,
    body_iv            bytea,
    body_tag           bytea,
    key_version        int         NOT NULL DEFAULT 1,
    purpose            text        NOT NULL,
    status             text        NOT NULL DEFAULT 'pending',
    twilio_message_sid text,
    attempts           int         NOT NULL DEFAULT 0,
    available_at       timestamptz NOT NULL DEFAULT now(),
    last_error         text,
    correlation_id     uuid,
    idempotency_key    text        NOT NULL,
    created_at         timestamptz NOT NULL DEFAULT now(),
    updated_at         timestamptz NOT NULL DEFAULT now(),
    expires_at         timestamptz,
    CONSTRAINT sms_outbound_jobs_pkey PRIMARY KEY (id),
    CONSTRAINT sms_outbound_idem_uniq UNIQUE (idempotency_key),
    CONSTRAINT sms_outbound_jobs_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE SET NULL,
    CONSTRAINT sms_outbound_jobs_status_check CHECK (status IN ('pending', 'sent', 'failed')),
    CONSTRAINT sms_outbound_jobs_attempts_check CHECK (attempts >= 0)
);
ALTER TABLE sms_outbound_jobs ADD CONSTRAINT sms_outbound_jobs_body_check
    CHECK (body_ciphertext IS NOT NULL OR num_nonnulls(body_iv, body_tag) = 0) NOT VALID;
COMMENT ON TABLE sms_outbound_jobs IS
    'The queue of text messages to send, with one row for each idempotency key. enqueue_sms adds a job, and workers call claim_sms_jobs and finish_sms_job.';
COMMENT ON COLUMN sms_outbound_jobs.available_at IS
    'The time from which a worker may claim the job: after the back-off, or after the lease of a worker that has not answered.';
COMMENT ON COLUMN sms_outbound_jobs.expires_at IS
    'The time after which the message is no longer sent. If it is NULL, the column purpose determines when a sign-in code, an invitation or a reminder is outdated.';
SELECT community_core.create_value_rules('sms_outbound_jobs', '{"to_e164": "phone"}');
CREATE INDEX sms_outbound_jobs_status_idx ON sms_outbound_jobs (status);
CREATE INDEX sms_outbound_jobs_user_idx ON sms_outbound_jobs (user_id);
CREATE INDEX sms_outbound_jobs_available_idx ON sms_outbound_jobs (available_at)
    WHERE status = 'pending';
CREATE INDEX sms_outbound_jobs_given_up_idx ON sms_outbound_jobs (created_at)
    WHERE status = 'failed' AND coalesce(last_error, '') !~ '^(no sms_consent|withheld: )';
CREATE INDEX sms_outbound_jobs_created_idx ON sms_outbound_jobs (created_at)
    WHERE body_ciphertext IS NOT NULL OR body_iv IS NOT NULL OR body_tag IS NOT NULL;

CREATE TABLE message_events (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id        uuid,
    event_type     text        NOT NULL,
    payload        jsonb       NOT NULL,
    correlation_id uuid,
    created_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT message_events_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE message_events IS
    'Normalized events of messaging, for debugging. No foreign key: an event outlives its user.';
CREATE INDEX message_events_user_idx ON message_events (user_id);
CREATE INDEX message_events_type_idx ON message_events (event_type);
CREATE INDEX message_events_created_idx ON message_events (created_at);
SELECT community_core.protect_columns('message_events', maintained => '{created_at}');

CREATE OR REPLACE FUNCTION phone_of(address text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE STRICT SET search_path = pg_catalog, pg_temp AS $$
    SELECT regexp_replace(coalesce(community_core.clean_value('phone', address), address), '^(whatsapp|rcs):', '', 'i');
$$;
COMMENT ON FUNCTION phone_of(text) IS
$$Returns the phone number of a Twilio address.
Arguments:
- address: A phone number, with or without the prefix `whatsapp:` or `rcs:`.
Errors: None.
Example:
-- As the service:
SELECT phone_of('whatsapp:+14155550100');$$;
GRANT EXECUTE ON FUNCTION phone_of(text) TO service_role;

-- WhatsApp sends Mexico's mobile numbers with a 1 after the country code, and text messages come
-- without it.
CREATE OR REPLACE FUNCTION @private@.phone_spellings(phone text) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN CASE WHEN phone ~ '^[+]521?[0-9]{10}$' THEN ARRAY['+52' || right(phone, 10), '+521' || right(phone, 10)] ELSE ARRAY[phone] END;
END;
$$;
COMMENT ON FUNCTION @private@.phone_spellings(text) IS
    'Internal. Returns the stored forms that reach the same phone as a clean number. Immutable.';

CREATE OR REPLACE FUNCTION @private@.user_of_phone(phone text) RETURNS uuid
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    spellings CONSTANT text[] := @private@.phone_spellings(phone);
BEGIN
    RETURN (SELECT u.id FROM @schema@.users u WHERE u.phone_e164 IN (spellings[1], spellings[2]) ORDER BY u.phone_e164 <> phone LIMIT 1);
END;
$$;
COMMENT ON FUNCTION @private@.user_of_phone(text) IS
    'Internal. Returns the user of a clean number, or NULL. It prefers the exact spelling. Stable.';

CREATE OR REPLACE FUNCTION ingest_sms(
    message_sid text, from_e164 text, to_e164 text,
    body_ciphertext bytea, body_iv bytea, body_tag bytea,
    key_version int DEFAULT 1, media_count int DEFAULT 0, correlation_id uuid DEFAULT NULL)
RETURNS sms_messages
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    message @schema@.sms_messages;
BEGIN
    INSERT INTO @schema@.sms_messages AS m
        (user_id, direction, from_e164, to_e164, twilio_message_sid, body_ciphertext, body_iv, body_tag,
         key_version, media_count, correlation_id, status, last_status_at)
    SELECT @private@.user_of_phone(@schema@.phone_of(ingest_sms.from_e164)), 'in',
           ingest_sms.from_e164, ingest_sms.to_e164, ingest_sms.message_sid, ingest_sms.body_ciphertext,
           ingest_sms.body_iv, ingest_sms.body_tag, ingest_sms.key_version, ingest_sms.media_count,
           coalesce(ingest_sms.correlation_id, @schema@.request_correlation_id()), 'received', now()
    ON CONFLICT (twilio_message_sid) DO NOTHING RETURNING m.* INTO message;
    IF FOUND THEN
        UPDATE @schema@.conversation_sessions c SET last_inbound_message_sid = ingest_sms.message_sid
        WHERE c.user_id = message.user_id;
        RETURN message;
    END IF;
    SELECT m.* INTO message FROM @schema@.sms_messages m WHERE m.twilio_message_sid = ingest_sms.message_sid;
    -- A retry encrypts the body anew, so the bodies are not compared.
    IF (message.direction = 'in'
        AND message.from_e164 IN (ingest_sms.from_e164, community_core.clean_value('phone', ingest_sms.from_e164))
        AND message.to_e164 IN (ingest_sms.to_e164, community_core.clean_value('phone', ingest_sms.to_e164))) IS NOT TRUE
       AND message.from_e164 NOT LIKE 'deleted:%' THEN
        RAISE EXCEPTION 'message % exists with another sender or recipient', ingest_sms.message_sid
            USING ERRCODE = 'unique_violation', HINT = 'Pass the MessageSid, From and To of one webhook.';
    END IF;
    RETURN message;
END;
$$;
COMMENT ON FUNCTION ingest_sms(text, text, text, bytea, bytea, bytea, int, int, uuid) IS
$$Stores an inbound message once, and returns its row.

A retry returns the first row, even if the body was encrypted differently.
Arguments:
- message_sid: Twilio's MessageSid, which identifies a retry.
- from_e164: The sender's number, by which the user is found. It may begin with `whatsapp:` or `rcs:`.
- to_e164: The number that received the message.
- body_ciphertext: The body, encrypted by the application.
- body_iv, body_tag: The initialization vector and the authentication tag, if the cipher keeps them separate.
- key_version: The version of the key that encrypted the body.
- media_count: The number of attached files.
- correlation_id: An id that connects the rows of one request. NULL means the request's header `x-correlation-id`.
Errors:
- 23505: The MessageSid is stored with another sender or recipient.
- 23514: An address is not a phone number.
Example:
-- As the service:
SELECT direction, user_id = :'ada' AS is_from_ada FROM ingest_sms('SM1', '+4740000001', '+4740009999', '\x01', '\x02', '\x03');$$;
GRANT EXECUTE ON FUNCTION ingest_sms(text, text, text, bytea, bytea, bytea, int, int, uuid)
    TO service_role;

CREATE OR REPLACE FUNCTION enqueue_sms(
    idempotency_key text, user_id uuid, to_e164 text, purpose text,
    body_ciphertext bytea, body_iv bytea, body_tag bytea,
    key_version int DEFAULT 1, correlation_id uuid DEFAULT NULL)
RETURNS sms_outbound_jobs
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    job @schema@.sms_outbound_jobs;
BEGIN
    INSERT INTO @schema@.sms_outbound_jobs AS j
        (idempotency_key, user_id, to_e164, purpose, body_ciphertext, body_iv, body_tag, key_version, correlation_id)
    VALUES (enqueue_sms.idempotency_key, enqueue_sms.user_id, enqueue_sms.to_e164, enqueue_sms.purpose,
            enqueue_sms.body_ciphertext, enqueue_sms.body_iv, enqueue_sms.body_tag, enqueue_sms.key_version,
            coalesce(enqueue_sms.correlation_id, @schema@.request_correlation_id()))
    ON CONFLICT (idempotency_key) DO NOTHING RETURNING j.* INTO job;
    IF FOUND THEN
        RETURN job;
    END IF;
    SELECT j.* INTO job FROM @schema@.sms_outbound_jobs j WHERE j.idempotency_key = enqueue_sms.idempotency_key;
    -- A retry encrypts the body anew, so the bodies are not compared.
    IF (job.to_e164 IN (enqueue_sms.to_e164, community_core.clean_value('phone', enqueue_sms.to_e164))
        AND job.purpose = enqueue_sms.purpose) IS NOT TRUE
       AND job.to_e164 NOT LIKE 'deleted:%' THEN
        RAISE EXCEPTION 'job % exists with another recipient or purpose', enqueue_sms.idempotency_key
            USING ERRCODE = 'unique_violation', HINT = 'Give each message its own idempotency_key.';
    END IF;
    RETURN job;
END;
$$;
COMMENT ON FUNCTION enqueue_sms(text, uuid, text, text, bytea, bytea, bytea, int, uuid) IS
$$Queues an outbound message once, and returns its job.

A retry returns the first job, even if the body was encrypted differently. The job of a user without `sms_consent` fails at once.
Arguments:
- idempotency_key: A key of your choice. A retry with the same key returns the same row.
- user_id: The recipient, by the id in `users`, or NULL.
- to_e164: The recipient's phone number.
- purpose: The kind of message, such as `invite`.
- body_ciphertext: The body, encrypted by the application.
- body_iv, body_tag: The initialization vector and the authentication tag, if the cipher keeps them separate.
- key_version: The version of the key that encrypted the body.
- correlation_id: An id that connects the rows of one request. NULL means the request's header `x-correlation-id`.
Errors:
- 23503: The user does not exist.
- 23505: The key is stored with another number or purpose.
- 23514: `to_e164` is not a phone number.
Example:
-- As the service:
SELECT status FROM enqueue_sms('welcome:ben', :'ben', '+4740000002', 'welcome', '\x01', '\x02', '\x03');$$;
GRANT EXECUTE ON FUNCTION enqueue_sms(text, uuid, text, text, bytea, bytea, bytea, int, uuid)
    TO service_role;

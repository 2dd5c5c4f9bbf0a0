-- Webhooks and their outbox. The transaction that causes an event also writes its deliveries.

-- A host name can still resolve to an internal address, now or later. So the worker that sends must
-- check the address, too.
CREATE OR REPLACE FUNCTION is_public_https(url text) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE
SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on AS $$
DECLARE
    host    CONSTANT text := pg_catalog.lower(pg_catalog.substring(url,
        '^https://(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+)(?::[0-9]{1,5})?(?:[/?][!-~]*)?$'));
    address inet;
BEGIN
    IF host IS NULL OR pg_catalog.length(url) > 2000 THEN
        RETURN false;
    ELSIF host LIKE '[%' THEN
        address := pg_catalog.btrim(host, '[]')::inet;
        RETURN address <<= '2000::/3' AND NOT address <<= '2001::/23' AND NOT address <<= '2002::/16';
    -- HTTP clients read a host that ends in a number as an IPv4 address, also in octal or hexadecimal.
    ELSIF host ~ '(^|\.)([0-9]+|0x[0-9a-f]*)\.?$' THEN
        IF host !~ '^(0|[1-9][0-9]{0,2})(\.(0|[1-9][0-9]{0,2})){3}$' THEN
            RETURN false;
        END IF;
        address := host::inet;
        RETURN NOT address <<= ANY ('{0.0.0.0/8, 10.0.0.0/8, 100.64.0.0/10, 127.0.0.0/8, 169.254.0.0/16,
            172.16.0.0/12, 192.0.0.0/24, 192.0.2.0/24, 192.88.99.0/24, 192.168.0.0/16, 198.18.0.0/15,
            198.51.100.0/24, 203.0.113.0/24, 224.0.0.0/3}'::inet[]);
    END IF;
    RETURN host ~ '^[a-z0-9_-]+(\.[a-z0-9_-]+)+\.?$' AND host !~ '\.(localhost|local|internal|localdomain|lan|home\.arpa)\.?$';
EXCEPTION WHEN invalid_text_representation THEN
    RETURN false;
END;
$$;
COMMENT ON FUNCTION is_public_https(text) IS
$$Checks whether a URL uses https and names a public host.

It refuses a user name, a private or special address, and the name of a private network. It looks up no name.
Arguments:
- url: The URL. NULL gives false.
Errors: None.
Example:
-- As Ada:
SELECT is_public_https('https://hooks.example.org/spaces');$$;
GRANT EXECUTE ON FUNCTION is_public_https(text) TO authenticated, service_role;

CREATE TABLE webhooks (
    id               uuid        NOT NULL DEFAULT gen_random_uuid(),
    space_id         uuid,
    target_url       text        NOT NULL,
    event_types      text[]      NOT NULL DEFAULT '{*}',
    secret           text,
    status           text        NOT NULL DEFAULT 'active',
    last_delivery_at timestamptz,
    created_at       timestamptz NOT NULL DEFAULT now(),
    updated_at       timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT webhooks_pkey PRIMARY KEY (id),
    CONSTRAINT webhooks_space_id_target_url_key UNIQUE NULLS NOT DISTINCT (space_id, target_url),
    CONSTRAINT webhooks_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT webhooks_target_url_check CHECK (is_public_https(target_url)),
    CONSTRAINT webhooks_event_types_check CHECK (
        cardinality(event_types) BETWEEN 1 AND 100 AND array_position(event_types, NULL) IS NULL
        AND '' <> ALL (event_types)),
    CONSTRAINT webhooks_status_check CHECK (status IN ('active', 'paused'))
);
COMMENT ON TABLE webhooks IS
    'Webhooks: external systems that receive the events of a space. Owners of the space manage them and write the secret, which no role can read.';
COMMENT ON COLUMN webhooks.space_id IS
    'The space whose events it receives; NULL: the events of all spaces.';
COMMENT ON COLUMN webhooks.event_types IS
    'The types of events that it receives, such as post.created; * means all.';
COMMENT ON COLUMN webhooks.secret IS
    'The signing key, of 32 to 256 bytes. A trigger moves the value to a private table, and then sets this column to NULL. Writing NULL keeps the stored key.';
COMMENT ON COLUMN webhooks.status IS
    'A paused webhook receives nothing; its deliveries are sent when it is active again.';
SELECT community_core.create_value_rules('webhooks',
    '{"target_url": "link 2000", "event_types": "list", "secret": "text 256"}', quota => 'listings',
    checks => '{"webhooks_target_url_check": "target_url must be an https address of a public host, in ASCII",
                "webhooks_event_types_check": "event_types must list at least one event, such as post.created, or *"}');
CREATE INDEX webhooks_event_types_idx ON webhooks USING gin (event_types);

CREATE POLICY webhooks_select_owners ON webhooks
    FOR SELECT TO authenticated
    USING (space_id = ANY (ARRAY(SELECT owned_space_ids()))
           OR (space_id IS NULL AND (SELECT is_staff())));
CREATE POLICY webhooks_insert_owners ON webhooks
    FOR INSERT TO authenticated
    WITH CHECK (space_id = ANY (ARRAY(SELECT owned_space_ids()))
                OR (space_id IS NULL AND (SELECT is_staff()))
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY webhooks_update_owners ON webhooks
    FOR UPDATE TO authenticated
    USING (space_id = ANY (ARRAY(SELECT owned_space_ids()))
           OR (space_id IS NULL AND (SELECT is_staff())))
    WITH CHECK (space_id = ANY (ARRAY(SELECT owned_space_ids()))
                OR (space_id IS NULL AND (SELECT is_staff())));
CREATE POLICY webhooks_delete_owners ON webhooks
    FOR DELETE TO authenticated
    USING (space_id = ANY (ARRAY(SELECT owned_space_ids()))
           OR (space_id IS NULL AND (SELECT is_staff())));
SELECT community_core.protect_columns('webhooks', maintained => '{updated_at}',
    immutable => '{space_id}', server => '{last_delivery_at,created_at}');

CREATE TABLE @private@.webhook_secrets (
    webhook_id uuid NOT NULL,
    secret     text NOT NULL,
    CONSTRAINT webhook_secrets_pkey PRIMARY KEY (webhook_id),
    CONSTRAINT webhook_secrets_webhook_id_fkey
        FOREIGN KEY (webhook_id) REFERENCES @schema@.webhooks (id) ON DELETE CASCADE,
    CONSTRAINT webhook_secrets_secret_check CHECK (octet_length(secret) BETWEEN 32 AND 256)
);
COMMENT ON TABLE @private@.webhook_secrets IS
    'The keys of the webhooks'' signatures. claim_webhook_deliveries gives workers the signatures.';
SELECT community_core.create_value_rules('webhook_secrets',
    checks => '{"webhook_secrets_secret_check": "secret must have 32 to 256 bytes"}');

CREATE OR REPLACE FUNCTION move_webhook_secret() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @private@.webhook_secrets AS s (webhook_id, secret) VALUES (NEW.id, NEW.secret)
    ON CONFLICT (webhook_id) DO UPDATE SET secret = excluded.secret;
    UPDATE @schema@.webhooks w SET secret = NULL WHERE w.id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION move_webhook_secret() IS
    'Trigger: moves a secret to the private schema. A new webhook needs one (23502), of 32 to 256 bytes (23514).';
CREATE OR REPLACE TRIGGER webhooks_move_new_secret
    AFTER INSERT ON webhooks FOR EACH ROW EXECUTE FUNCTION move_webhook_secret();
CREATE OR REPLACE TRIGGER webhooks_move_secret
    AFTER UPDATE OF secret ON webhooks FOR EACH ROW WHEN (NEW.secret IS NOT NULL)
    EXECUTE FUNCTION move_webhook_secret();
SELECT @private@.finish_adopted_rows('{webhooks}');
CREATE OR REPLACE TRIGGER webhooks_record_staff_action
    AFTER INSERT OR DELETE OR UPDATE OF space_id, target_url, event_types, secret, status
    ON webhooks
    FOR EACH ROW EXECUTE FUNCTION record_staff_action('webhook', 'secret');
CREATE OR REPLACE TRIGGER webhooks_record_truncate
    AFTER TRUNCATE ON webhooks FOR EACH STATEMENT EXECUTE FUNCTION record_staff_action('webhook');

CREATE TABLE webhook_deliveries (
    id            uuid        NOT NULL DEFAULT uuid_v7(),
    webhook_id    uuid        NOT NULL,
    event_type    text        NOT NULL DEFAULT 'event',
    payload       jsonb,
    status        text        NOT NULL DEFAULT 'pending',
    attempts      int         NOT NULL DEFAULT 0,
    response_code int,
    last_error    text,
    available_at  timestamptz NOT NULL DEFAULT now(),
    created_at    timestamptz NOT NULL DEFAULT now(),
    sent_at       timestamptz,
    CONSTRAINT webhook_deliveries_pkey PRIMARY KEY (id),
    CONSTRAINT webhook_deliveries_webhook_id_fkey
        FOREIGN KEY (webhook_id) REFERENCES webhooks (id) ON DELETE CASCADE,
    CONSTRAINT webhook_deliveries_status_check
        CHECK (status IN ('pending', 'sending', 'delivered', 'dead')),
    CONSTRAINT webhook_deliveries_payload_check
        CHECK (status IN ('delivered', 'dead') OR payload IS NOT NULL),
    CONSTRAINT webhook_deliveries_attempts_check CHECK (attempts >= 0),
    CONSTRAINT webhook_deliveries_response_code_check CHECK (response_code BETWEEN 100 AND 599),
    CONSTRAINT webhook_deliveries_sent_check CHECK ((status = 'delivered') = (sent_at IS NOT NULL))
);
COMMENT ON TABLE webhook_deliveries IS
    'Deliveries to webhooks, with their status and the response. emit_event writes them in the transaction of the event. Workers send them with claim_webhook_deliveries and finish_webhook_delivery.';
COMMENT ON COLUMN webhook_deliveries.event_type IS
    'The type of the event, such as post.created; "event" if the server gives none.';
COMMENT ON COLUMN webhook_deliveries.payload IS 'The content to send; purged after 30 days.';
COMMENT ON COLUMN webhook_deliveries.status IS
    'sending: a worker has it; dead: given up after as many attempts as the setting spaces_webhook_attempts allows.';
COMMENT ON COLUMN webhook_deliveries.available_at IS
    'The time from which a worker may claim it: after the back-off, or after the lease of a worker that has not answered.';
CREATE INDEX webhook_deliveries_webhook_id_idx ON webhook_deliveries (webhook_id, id DESC);
CREATE INDEX webhook_deliveries_pending_idx ON webhook_deliveries (available_at)
    WHERE status IN ('pending', 'sending');
CREATE INDEX webhook_deliveries_payload_idx ON webhook_deliveries USING gin (payload);
CREATE INDEX webhook_deliveries_created_at_idx ON webhook_deliveries (created_at)
    WHERE payload IS NOT NULL;
CREATE INDEX webhook_deliveries_dead_idx ON webhook_deliveries (created_at) WHERE status = 'dead';
CREATE POLICY webhook_deliveries_select_owners ON webhook_deliveries
    FOR SELECT TO authenticated USING (webhook_id = ANY (ARRAY(SELECT w.id FROM webhooks w)));

CREATE OR REPLACE FUNCTION emit_event(space_id uuid, event_type text, payload jsonb) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
DECLARE
    body CONSTANT jsonb := pg_catalog.jsonb_build_object(
        'id', pg_catalog.gen_random_uuid(), 'type', emit_event.event_type, 'space_id', emit_event.space_id,
        'created_at', pg_catalog.now(), 'data', emit_event.payload);
BEGIN
    INSERT INTO @schema@.webhook_deliveries (webhook_id, event_type, payload)
    SELECT w.id, emit_event.event_type, body
    FROM @schema@.webhooks w
    WHERE w.status = 'active' AND (w.space_id IS NULL OR w.space_id = emit_event.space_id)
      AND w.event_types && ARRAY[emit_event.event_type, '*'];
END;
$$;
COMMENT ON FUNCTION emit_event(uuid, text, jsonb) IS
    'Puts an event into the outbox of each active webhook of the space, and of the site, that wants its type, in the transaction of the event. space_id: NULL where no space is concerned; payload: what happened, by ids. Volatile. For triggers and functions of the module. Example: SELECT emit_event(NULL, ''payout.paid'', ''{"payout_job_id": "…"}'')';
GRANT EXECUTE ON FUNCTION emit_event(uuid, text, jsonb) TO service_role;

-- Functions for workers that send webhooks: claim a delivery, finish it, retry it later, and replay
-- a dead one.

CREATE OR REPLACE VIEW @private@.waiting_deliveries WITH (security_invoker) AS
    SELECT d.id, d.attempts, d.available_at AS due_at FROM webhook_deliveries d
    WHERE d.status IN ('pending', 'sending')
      AND EXISTS (SELECT FROM webhooks w WHERE w.id = d.webhook_id AND w.status = 'active');
COMMENT ON VIEW @private@.waiting_deliveries IS
    'Deliveries that a worker can claim from due_at on, those with an expired lease included.';

CREATE OR REPLACE FUNCTION claim_webhook_deliveries(how_many int, at timestamptz DEFAULT now())
RETURNS TABLE (delivery_id uuid, attempt int, target_url text, event_type text, body text,
               signed_at bigint, signature text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    this_second CONSTANT bigint := pg_catalog.floor(EXTRACT(epoch FROM claim_webhook_deliveries.at));
BEGIN
    PERFORM @private@.require_confirmed_rows();
    -- A worker died with the last attempt.
    UPDATE @schema@.webhook_deliveries d
    SET status = 'dead', last_error = coalesce(d.last_error, 'no worker came back with an answer')
    WHERE d.id IN (
        SELECT e.id FROM @schema@.webhook_deliveries e
        WHERE e.status IN ('pending', 'sending') AND e.available_at <= claim_webhook_deliveries.at
          AND e.attempts >= community_core.spaces_setting('webhook_attempts')
        FOR UPDATE SKIP LOCKED);
    RETURN QUERY
    WITH claimed AS (
        UPDATE @schema@.webhook_deliveries d
        SET status = 'sending', attempts = d.attempts + 1,
            available_at = claim_webhook_deliveries.at
                         + pg_catalog.make_interval(secs => community_core.spaces_setting('webhook_lease'))
        WHERE d.id IN (
            SELECT e.id FROM @private@.waiting_deliveries e
            WHERE e.due_at <= claim_webhook_deliveries.at AND e.attempts < community_core.spaces_setting('webhook_attempts')
            ORDER BY e.due_at, e.id LIMIT how_many FOR UPDATE SKIP LOCKED)
        RETURNING d.*)
    SELECT c.id, c.attempts, w.target_url, c.event_type, c.payload::text, this_second,
           community_core.webhook_signature(s.secret, this_second, c.payload::text)
    FROM claimed c JOIN @schema@.webhooks w ON w.id = c.webhook_id
    JOIN @private@.webhook_secrets s ON s.webhook_id = w.id ORDER BY c.id;
END;
$$;
COMMENT ON FUNCTION claim_webhook_deliveries(int, timestamptz) IS
$$Claims webhook deliveries for a worker, so that no other worker gets them.

Send `body` unchanged to `target_url`, with `delivery_id`, `signed_at` and `signature` in headers. A delivery that is not finished within
`spaces_webhook_lease` seconds can be claimed again. After `spaces_webhook_attempts` attempts it is dead.
Arguments:
- how_many: The most rows to return.
- at: The time that counts as the present.
Returns: One row for each delivery. `signed_at` is in Unix seconds, and `signature` is the HMAC-SHA256 of `signed_at`, a dot and `body`.
Errors:
- 2201W: `how_many` is negative.
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT attempt, target_url, event_type FROM claim_webhook_deliveries(10);$$;
GRANT EXECUTE ON FUNCTION claim_webhook_deliveries(int, timestamptz) TO service_role;

CREATE OR REPLACE FUNCTION finish_webhook_delivery(
    delivery_id uuid, attempt int, response_code int DEFAULT NULL, failure text DEFAULT NULL,
    at timestamptz DEFAULT now())
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    delivered CONSTANT boolean := failure IS NULL AND response_code BETWEEN 200 AND 299;
    webhook   uuid;
BEGIN
    IF pg_catalog.num_nonnulls(response_code, failure) = 0 THEN
        RAISE EXCEPTION 'delivery % ends with a response_code or with a failure', delivery_id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give what the receiver answered, or why it did not.';
    END IF;
    -- The number of the attempt identifies the claim. A worker whose lease has expired has an older number and changes
    -- nothing. The jitter spreads the retries of deliveries that failed together.
    UPDATE @schema@.webhook_deliveries d
    SET status = CASE WHEN delivered THEN 'delivered'
                      WHEN d.attempts >= community_core.spaces_setting('webhook_attempts') THEN 'dead'
                      ELSE 'pending' END,
        response_code = finish_webhook_delivery.response_code, last_error = failure,
        sent_at = CASE WHEN delivered THEN finish_webhook_delivery.at END,
        available_at = finish_webhook_delivery.at + pg_catalog.make_interval(
            secs => community_core.spaces_setting('webhook_backoff') * pg_catalog.power(2, LEAST(d.attempts, 16) - 1)
                  * (0.5 + pg_catalog.random()))
    WHERE d.id = delivery_id AND d.status = 'sending' AND d.attempts = attempt
    RETURNING d.webhook_id INTO webhook;
    IF webhook IS NULL THEN
        RETURN false;
    END IF;
    UPDATE @schema@.webhooks w SET last_delivery_at = finish_webhook_delivery.at
    WHERE w.id = webhook AND delivered
      AND (w.last_delivery_at IS NULL OR w.last_delivery_at < finish_webhook_delivery.at);
    RETURN true;
END;
$$;
COMMENT ON FUNCTION finish_webhook_delivery(uuid, int, int, text, timestamptz) IS
$$Records the result of a claimed delivery, and returns false if the claim has ended or passed to another worker.

A failed delivery is tried again until it is dead. The pause is `spaces_webhook_backoff` seconds, doubled with each attempt, times a random
factor from 0.5 to 1.5.
Arguments:
- delivery_id: The delivery.
- attempt: The number of the attempt, as the claim returned it.
- response_code: The HTTP status of the response. 200 to 299 mean that it is delivered.
- failure: The reason, if there was no response.
- at: The time that counts as the present.
Errors:
- 22023: The call has neither `response_code` nor `failure`.
- 23514: `response_code` is not an HTTP status.
Example:
-- As the service:
SELECT finish_webhook_delivery(delivery_id, attempt, 204) FROM claim_webhook_deliveries(1);$$;
GRANT EXECUTE ON FUNCTION finish_webhook_delivery(uuid, int, int, text, timestamptz)
    TO service_role;

CREATE OR REPLACE FUNCTION replay_webhook_delivery(delivery_id uuid) RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    past  @schema@.webhook_deliveries;
    place uuid;
    again uuid;
BEGIN
    SELECT d.* INTO past FROM @schema@.webhook_deliveries d WHERE d.id = delivery_id;
    SELECT w.space_id INTO place FROM @schema@.webhooks w WHERE w.id = past.webhook_id;
    IF NOT FOUND OR NOT (@schema@.is_staff() OR coalesce(place IN (SELECT @schema@.owned_space_ids()), false)) THEN
        RAISE EXCEPTION 'there is no delivery % of yours', delivery_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Deliveries are replayed by owners of the webhook''s space.';
    END IF;
    IF past.payload IS NULL OR past.status IN ('pending', 'sending') THEN
        RAISE EXCEPTION 'delivery % cannot be replayed', delivery_id
            USING ERRCODE = 'check_violation',
                  HINT = 'It was not delivered yet, or its payload was purged after 30 days.';
    END IF;
    INSERT INTO @schema@.webhook_deliveries AS d (webhook_id, event_type, payload)
    VALUES (past.webhook_id, past.event_type, past.payload) RETURNING d.id INTO again;
    PERFORM @schema@.log_staff_action('replay', 'webhook_delivery', past.id, place);
    RETURN again;
END;
$$;
COMMENT ON FUNCTION replay_webhook_delivery(uuid) IS
$$Queues a delivered or dead delivery again, and returns the id of the new delivery.

The payload keeps its event id, so that the receiver can recognize it.
Arguments:
- delivery_id: The delivery.
Errors:
- 23514: The delivery is still waiting, or its payload was purged.
- 42501: The delivery does not exist, or the caller is neither an owner of its space nor staff.
Example:
-- As the service:
SELECT finish_webhook_delivery(delivery_id, attempt, 204) FROM claim_webhook_deliveries(1);
SELECT replay_webhook_delivery(id) IS NOT NULL AS queued FROM webhook_deliveries;$$;
GRANT EXECUTE ON FUNCTION replay_webhook_delivery(uuid) TO authenticated, service_role;

-- A delivery that was not sent within 30 days becomes dead.
SELECT community_core.create_retention_policy('webhook_deliveries', 'created_at', '30 days',
    'anonymize',
    '{"payload": "NULL", "status": "CASE WHEN status = ''delivered'' THEN status ELSE ''dead'' END"}',
    condition => 'payload IS NOT NULL')
WHERE NOT community_core.has_retention_policy('webhook_deliveries', 'anonymize_created_at');

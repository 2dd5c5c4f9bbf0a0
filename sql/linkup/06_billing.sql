-- Subscriptions and entitlements, computed from Stripe's events in any order.

CREATE TABLE subscriptions (
    id                     uuid               NOT NULL DEFAULT gen_random_uuid(),
    user_id                uuid               NOT NULL,
    stripe_subscription_id text,
    state                  subscription_state NOT NULL DEFAULT 'none',
    current_period_end     timestamptz,
    cancel_at_period_end   boolean            NOT NULL DEFAULT false,
    grace_until            timestamptz,
    last_stripe_event_id   text,
    created_at             timestamptz        NOT NULL DEFAULT now(),
    updated_at             timestamptz        NOT NULL DEFAULT now(),
    cancel_at              timestamptz,
    CONSTRAINT subscriptions_pkey PRIMARY KEY (id),
    CONSTRAINT subscriptions_user_uniq UNIQUE (user_id),
    CONSTRAINT subscriptions_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE subscriptions IS
    'The subscription that determines each user''s entitlement. It is chosen from the latest states that Stripe has reported for all of the user''s subscriptions.';
COMMENT ON COLUMN subscriptions.cancel_at IS
    'The time at which Stripe will cancel the subscription, in this period or a later one.';
COMMENT ON COLUMN subscriptions.cancel_at_period_end IS
    'True if the subscription will not renew, because Stripe has set this flag or because cancel_at is within the current period.';
CREATE INDEX subscriptions_state_idx ON subscriptions (state);
CREATE POLICY subscriptions_select_own ON subscriptions
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));
CREATE OR REPLACE TRIGGER subscriptions_record_creation AFTER INSERT ON subscriptions
    FOR EACH ROW EXECUTE FUNCTION record_move();
CREATE OR REPLACE TRIGGER subscriptions_record_move AFTER UPDATE OF state ON subscriptions
    FOR EACH ROW WHEN (OLD.state <> NEW.state) EXECUTE FUNCTION record_move();

CREATE TABLE entitlements (
    id                      uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id                 uuid        NOT NULL,
    eligible_to_participate boolean     NOT NULL DEFAULT false,
    eligible_to_initiate    boolean     NOT NULL DEFAULT false,
    source                  text        NOT NULL DEFAULT 'stripe',
    effective_at            timestamptz NOT NULL DEFAULT now(),
    expires_at              timestamptz,
    created_at              timestamptz NOT NULL DEFAULT now(),
    updated_at              timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT entitlements_pkey PRIMARY KEY (id),
    CONSTRAINT entitlements_user_uniq UNIQUE (user_id),
    CONSTRAINT entitlements_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE entitlements IS
    'Rights of users to take part in LinkUps and to initiate them, with their end.';
COMMENT ON COLUMN entitlements.source IS
    'If the value is stripe, the entitlement is updated with the subscription. An entitlement with another value, such as gift, is replaced by a paid subscription once it has expired, has both flags off, or is deleted.';
CREATE INDEX entitlements_participate_idx ON entitlements (eligible_to_participate);
CREATE POLICY entitlements_select_own ON entitlements
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));

CREATE OR REPLACE FUNCTION @private@.paid_until(subscription subscriptions) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN CASE WHEN subscription.state = 'past_due' THEN subscription.grace_until
                WHEN subscription.state IN ('trialing', 'active') THEN coalesce(
                    least(subscription.current_period_end, subscription.cancel_at)
                        + make_interval(days => community_core.linkup_setting('grace_days')), 'infinity') END;
END;
$$;
COMMENT ON FUNCTION @private@.paid_until(subscriptions) IS
    'Internal. Returns the time until which a subscription entitles, or NULL if its state gives no entitlement. Stable.';

CREATE OR REPLACE FUNCTION @private@.entitle(subscription subscriptions) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    subscriber @schema@.users;
    ends_at    timestamptz;
BEGIN
    -- Waits for a concurrent deletion of the user: see lock_for_deletion.
    SELECT u.* INTO subscriber FROM @schema@.users u WHERE u.id = subscription.user_id FOR KEY SHARE;
    IF subscriber.state <> 'deleted' THEN
        ends_at := @private@.paid_until(subscription);
    END IF;
    INSERT INTO @schema@.entitlements AS e (user_id, eligible_to_participate, eligible_to_initiate, source, expires_at)
    VALUES (subscription.user_id, ends_at IS NOT NULL, ends_at IS NOT NULL, 'stripe', nullif(ends_at, 'infinity'))
    ON CONFLICT (user_id) DO UPDATE
    SET eligible_to_participate = excluded.eligible_to_participate,
        eligible_to_initiate = excluded.eligible_to_initiate,
        source = excluded.source, expires_at = excluded.expires_at,
        effective_at = CASE WHEN e.source = 'stripe' AND e.eligible_to_participate = excluded.eligible_to_participate
                            THEN e.effective_at ELSE now() END
    WHERE e.source = 'stripe'
       OR (e.expires_at <= now() OR NOT (e.eligible_to_participate OR e.eligible_to_initiate))
          AND ends_at > now() AND subscriber.deleted_at IS NULL;
END;
$$;
COMMENT ON FUNCTION @private@.entitle(subscriptions) IS
    'Internal. Derives a user''s entitlement from the subscription. One of another source is replaced only if it has expired or has both flags off. Volatile.';

CREATE OR REPLACE FUNCTION follow_subscription() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.entitle(NEW);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_subscription() IS
    'Trigger: the entitlement follows the subscription in the same transaction. A trial or a paid period entitles until it ends, and setting community_core.linkup_grace_days longer, for the event that renews it.';
CREATE OR REPLACE TRIGGER subscriptions_follow AFTER INSERT OR UPDATE ON subscriptions
    FOR EACH ROW EXECUTE FUNCTION follow_subscription();

CREATE TABLE stripe_events (
    id               uuid        NOT NULL DEFAULT gen_random_uuid(),
    stripe_event_id  text        NOT NULL,
    event_type       text        NOT NULL,
    payload          jsonb       NOT NULL,
    received_at      timestamptz NOT NULL DEFAULT now(),
    processed_at     timestamptz,
    processing_error text,
    CONSTRAINT stripe_events_pkey PRIMARY KEY (id),
    CONSTRAINT stripe_events_event_uniq UNIQUE (stripe_event_id)
);
COMMENT ON TABLE stripe_events IS
    'Stripe''s webhook events, each stored once, with the result of processing it.';
CREATE INDEX stripe_events_type_idx ON stripe_events (event_type);
CREATE INDEX stripe_events_customer_idx ON stripe_events ((payload #>> '{data,object,customer}'));
CREATE INDEX stripe_events_unprocessed_idx ON stripe_events (received_at)
    WHERE processed_at IS NULL;
CREATE INDEX stripe_events_failed_idx ON stripe_events (received_at)
    WHERE processing_error IS NOT NULL;

CREATE OR REPLACE FUNCTION apply_stripe_event(event stripe_events) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    object      CONSTANT jsonb := event.payload #> '{data,object}';
    customer_of uuid;
    unconfirmed text;
BEGIN
    IF event.event_type ~ '^v[0-9]+[.]customer[.]subscription[.]' THEN
        RETURN 'a thin event does not contain the subscription: send snapshot events';
    ELSIF event.event_type NOT LIKE 'customer.subscription.%' THEN
        RETURN NULL;
    ELSIF event.payload ->> 'created' IS NULL OR object ->> 'id' IS NULL OR object ->> 'customer' IS NULL THEN
        RETURN 'the payload lacks created, data.object.id or data.object.customer';
    ELSIF event.event_type <> 'customer.subscription.deleted' AND coalesce(object ->> 'status', '') NOT IN (
            'incomplete', 'incomplete_expired', 'trialing', 'active', 'past_due', 'canceled', 'unpaid', 'paused') THEN
        RETURN format('the payload has the unknown status %L', object ->> 'status');
    ELSIF jsonb_typeof(object -> 'cancel_at') NOT IN ('number', 'null') THEN
        RETURN format('the payload has cancel_at %s, which is not a number', object -> 'cancel_at');
    END IF;
    -- The application may have unlinked an adopted customer in a column of its own.
    SELECT string_agg(t.name, ', ') INTO unconfirmed FROM unnest(@private@.unconfirmed_tables()) AS t (name)
    WHERE t.name IN ('additional_stripe_customers', 'stripe_customers', 'stripe_events');
    IF unconfirmed IS NOT NULL THEN
        RETURN 'the owner has yet to confirm the rows of ' || unconfirmed;
    END IF;
    SELECT c.user_id INTO customer_of FROM @private@.all_stripe_customers c WHERE c.stripe_customer_id = object ->> 'customer';
    IF customer_of IS NULL THEN
        RETURN pg_catalog.format('customer %s is not known', object ->> 'customer');
    END IF;
    PERFORM @private@.choose_subscriptions(customer_of, ARRAY[object ->> 'id'], event.id);
    RETURN NULL;
EXCEPTION WHEN data_exception THEN
    RETURN 'the payload is malformed: ' || SQLERRM;
END;
$$;
COMMENT ON FUNCTION apply_stripe_event(stripe_events) IS
    'Works out the subscription of a customer''s user from Stripe''s last word on each, the given event included. Returns why it could not, or NULL. Volatile. For ingest_stripe_event.';

CREATE OR REPLACE FUNCTION ingest_stripe_event(event_id text, event_type text, payload jsonb)
RETURNS stripe_events
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    event   @schema@.stripe_events;
    failure text;
    is_new  boolean;
BEGIN
    INSERT INTO @schema@.stripe_events AS e (stripe_event_id, event_type, payload, received_at)
    VALUES (ingest_stripe_event.event_id, ingest_stripe_event.event_type, ingest_stripe_event.payload,
            pg_catalog.clock_timestamp())
    ON CONFLICT (stripe_event_id) DO NOTHING;
    is_new := FOUND;
    -- Held until the end, so that a second delivery waits, and then finds it done.
    SELECT e.* INTO event FROM @schema@.stripe_events e
    WHERE e.stripe_event_id = ingest_stripe_event.event_id FOR NO KEY UPDATE;
    IF event.event_type <> ingest_stripe_event.event_type THEN
        RAISE EXCEPTION 'event % exists already with type %', event_id, event.event_type
            USING ERRCODE = 'unique_violation', HINT = 'An event of Stripe keeps its type. Check the program that sends it.';
    END IF;
    -- The result of a stored event of another type is the application's.
    IF event.processed_at IS NULL AND (is_new OR EXISTS (SELECT FROM @schema@.waiting_stripe_events w WHERE w.id = event.id)) THEN
        failure := @schema@.apply_stripe_event(event);
        UPDATE @schema@.stripe_events e
        SET processed_at = CASE WHEN failure IS NULL THEN now() END, processing_error = failure
        WHERE e.id = event.id RETURNING e.* INTO event;
    END IF;
    RETURN event;
END;
$$;
COMMENT ON FUNCTION ingest_stripe_event(text, text, jsonb) IS
$$Stores a Stripe event once, updates the subscription and the entitlements, and returns the event's row.

Events may arrive twice and in any order. An event that cannot be processed is kept with its `processing_error`. Its next delivery or
`retry_stripe_events()` processes it again. The module handles only `customer.subscription.*`. An event of another type is stored as
processed, and a further delivery leaves its row as it is.

An event keeps only ids, amounts, status and times if its user is erased. The same applies if it has no customer, and neither
`client_reference_id` nor `metadata` has the id of a user or of a user's account.
Arguments:
- event_id: Stripe's id of the event.
- event_type: The type, such as `customer.subscription.created`.
- payload: The whole event, as the webhook delivered it.
Errors:
- 22023: The payload lacks `data.object`, so nothing of it would be kept.
- 23505: The id is stored with another type.
Example:
-- As the service:
SELECT link_stripe_customer(:'ada', 'cus_1');
SELECT processing_error FROM ingest_stripe_event('evt_1', 'customer.subscription.created',
    '{"created": 1700000000, "data": {"object": {"id": "sub_1", "customer": "cus_1", "status": "active"}}}');$$;
GRANT EXECUTE ON FUNCTION ingest_stripe_event(text, text, jsonb) TO service_role;

CREATE OR REPLACE VIEW waiting_stripe_events WITH (security_invoker) AS
    SELECT e.id, e.stripe_event_id, e.event_type, e.payload, e.received_at AS due_at
    FROM stripe_events e
    WHERE e.processed_at IS NULL AND e.event_type ~ '^(v[0-9]+[.])?customer[.]subscription[.]';
COMMENT ON VIEW waiting_stripe_events IS 'Events of Stripe about subscriptions that are not applied yet.';

CREATE OR REPLACE FUNCTION retry_stripe_events() RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    waiting CONSTANT uuid[] := ARRAY(SELECT e.id FROM @schema@.waiting_stripe_events e ORDER BY e.due_at, e.id);
BEGIN
    PERFORM @private@.require_confirmed_rows();
    PERFORM @private@.run_step('apply Stripe events',
        $step$SELECT @schema@.ingest_stripe_event(e.stripe_event_id, e.event_type, e.payload)
              FROM @schema@.stripe_events e WHERE e.id = ANY ($1) ORDER BY e.received_at, e.id$step$, waiting, now());
    RETURN (SELECT count(e.processed_at) FROM @schema@.stripe_events e WHERE e.id = ANY (waiting));
END;
$$;
COMMENT ON FUNCTION retry_stripe_events() IS
$$Retries the subscription events that could not be processed, and returns the number that succeeded.

Such an event may have named a customer that was not yet known. `maintain()` calls it.
Errors:
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT retry_stripe_events();$$;
GRANT EXECUTE ON FUNCTION retry_stripe_events() TO service_role;

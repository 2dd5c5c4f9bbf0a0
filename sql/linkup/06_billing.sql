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
    'If the value is stripe, the entitlement is updated with the subscription. Subscriptions do not change an entitlement with another value, such as gift.';
CREATE INDEX entitlements_participate_idx ON entitlements (eligible_to_participate);
CREATE POLICY entitlements_select_own ON entitlements
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));

CREATE OR REPLACE FUNCTION follow_subscription() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    entitled CONSTANT boolean := NEW.state IN ('trialing', 'active')
        OR (NEW.state = 'past_due' AND NEW.grace_until IS NOT NULL);
BEGIN
    INSERT INTO @schema@.entitlements AS e
        (user_id, eligible_to_participate, eligible_to_initiate, source, expires_at)
    VALUES (NEW.user_id, entitled, entitled, 'stripe',
            CASE WHEN NEW.state = 'past_due' THEN NEW.grace_until
                 WHEN entitled THEN least(NEW.current_period_end, NEW.cancel_at) + pg_catalog.make_interval(
                     days => community_core.linkup_setting('grace_days')) END)
    ON CONFLICT (user_id) DO UPDATE
    SET eligible_to_participate = excluded.eligible_to_participate,
        eligible_to_initiate = excluded.eligible_to_initiate,
        expires_at = excluded.expires_at,
        effective_at = CASE WHEN e.eligible_to_participate = excluded.eligible_to_participate
                            THEN e.effective_at ELSE now() END
    WHERE e.source = 'stripe';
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

CREATE OR REPLACE FUNCTION subscription_terms(object jsonb) RETURNS jsonb
LANGUAGE sql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
    SELECT jsonb_strip_nulls(jsonb_build_object(
        'status', object -> 'status', 'cancel_at', object -> 'cancel_at',
        'cancel_at_period_end', nullif(object -> 'cancel_at_period_end', 'false'),
        'ends_at', coalesce(object ->> 'current_period_end', object #>> '{items,data,0,current_period_end}')));
$$;
COMMENT ON FUNCTION subscription_terms(jsonb) IS
    'Returns the fields of Stripe''s subscription object that this module reads. Stable. For subscription_history.';

-- Stripe's timestamps have whole seconds, and events arrive in any order. Each event is a change
-- from the terms in previous_attributes to those in its object. Among the events of one second, the
-- final terms are those that occur more often as a result than as a starting point. If the changes
-- cancel out, the terms of an earlier second apply.
CREATE OR REPLACE FUNCTION subscription_history(customer text, event_id uuid)
RETURNS TABLE (subscription text, stripe_event_id text, state subscription_state,
               told_at timestamptz,
               ends_at timestamptz, cancels boolean, cancel_at timestamptz, age bigint)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH event AS MATERIALIZED (
        SELECT e.event_type, e.stripe_event_id, o.object ->> 'id' AS subscription, t.terms,
               -- previous_attributes may list items without their unchanged period.
               jsonb_strip_nulls(jsonb_build_object('ends_at', t.terms -> 'ends_at'))
                   || @schema@.subscription_terms(o.object || (e.payload #> '{data,previous_attributes}')) AS previous_terms,
               to_timestamp((e.payload ->> 'created')::float8) AS told_at,
               to_timestamp((t.terms ->> 'ends_at')::float8) AS ends_at,
               to_timestamp(CASE jsonb_typeof(t.terms -> 'cancel_at') WHEN 'number' THEN (t.terms ->> 'cancel_at')::float8 END) AS cancel_at,
               CASE WHEN e.event_type = 'customer.subscription.deleted' OR t.terms ->> 'status' = 'incomplete_expired' THEN 'canceled'
                    WHEN t.terms ->> 'status' IN ('trialing', 'active', 'past_due', 'canceled', 'unpaid')
                        THEN (t.terms ->> 'status')::@schema@.subscription_state
                    ELSE 'none' END AS state
        FROM @schema@.stripe_events e, LATERAL (SELECT e.payload #> '{data,object}') o (object), @schema@.subscription_terms(o.object) t (terms)
        WHERE e.payload #>> '{data,object,customer}' = subscription_history.customer AND e.event_type LIKE 'customer.subscription.%'
          AND (e.processed_at IS NOT NULL OR e.id = subscription_history.event_id)
    ), visit AS MATERIALIZED (
        SELECT e.subscription, e.told_at, step.terms,
               coalesce(sum(step.sign) FILTER (WHERE e.previous_terms IS NOT NULL OR e.event_type = 'customer.subscription.created'), 0) AS balance,
               max(CASE WHEN sum(step.sign) >= 0 THEN e.told_at END) OVER (
                   PARTITION BY e.subscription, step.terms ORDER BY e.told_at ROWS UNBOUNDED PRECEDING EXCLUDE CURRENT ROW) AS held_at
        FROM event e, LATERAL (VALUES (e.terms, 1), (e.previous_terms, -1)) AS step (terms, sign)
        GROUP BY e.subscription, e.told_at, step.terms
    )
    SELECT e.subscription, e.stripe_event_id, e.state, e.told_at, e.ends_at,
           ((e.terms ->> 'cancel_at_period_end')::boolean OR e.cancel_at <= coalesce(e.ends_at, 'infinity')) IS TRUE, e.cancel_at,
           row_number() OVER (PARTITION BY e.subscription ORDER BY e.told_at DESC,
               -- A subscription never leaves canceled, and never returns to incomplete.
               e.event_type = 'customer.subscription.created', e.state <> 'canceled', e.terms ->> 'status' = 'incomplete',
               v.balance DESC, v.held_at DESC NULLS LAST, e.ends_at DESC NULLS LAST, e.state NOT IN ('trialing', 'active'),
               e.terms::text COLLATE "C", e.stripe_event_id COLLATE "C" DESC)
    FROM event e JOIN visit v USING (subscription, told_at, terms)
$$;
COMMENT ON FUNCTION subscription_history(text, uuid) IS
    'Returns the states of a customer''s subscriptions by the processed events and the given one; age 1 is the latest. Stable. For apply_stripe_event.';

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
    -- Written, not only locked: a user's events that arrive side by side are applied one after the other, and one in an
    -- older snapshot fails with 40001.
    UPDATE @schema@.stripe_customers c SET user_id = c.user_id WHERE c.user_id = customer_of;
    IF NOT FOUND THEN
        UPDATE @schema@.additional_stripe_customers a SET created_at = a.created_at WHERE a.user_id = customer_of;
    END IF;
    -- A subscription that is paid counts before one that is not, and then the one that lasts longer.
    WITH words AS MATERIALIZED (
        SELECT h.* FROM (SELECT DISTINCT c.stripe_customer_id FROM @private@.all_stripe_customers c WHERE c.user_id = customer_of) c,
                        @schema@.subscription_history(c.stripe_customer_id, event.id) h)
    INSERT INTO @schema@.subscriptions AS s
        (user_id, stripe_subscription_id, state, current_period_end, cancel_at_period_end, cancel_at, grace_until, last_stripe_event_id)
    SELECT customer_of, w.subscription, w.state, w.ends_at, w.cancels, w.cancel_at,
           -- Grace runs from the first failed payment.
           CASE w.state WHEN 'past_due' THEN pg_catalog.make_interval(days => community_core.linkup_setting('grace_days'))
               + (SELECT pg_catalog.min(f.told_at) FROM words f
                  WHERE f.subscription = w.subscription AND f.age < coalesce(
                      (SELECT pg_catalog.min(p.age) FROM words p
                       WHERE p.subscription = w.subscription AND p.state <> 'past_due'), f.age + 1)) END,
           w.stripe_event_id
    FROM words w WHERE w.age = 1
    ORDER BY w.state IN ('trialing', 'active') DESC, w.state = 'past_due' DESC, w.ends_at DESC NULLS LAST, w.told_at DESC, w.subscription
    LIMIT 1
    ON CONFLICT (user_id) DO UPDATE
    SET stripe_subscription_id = excluded.stripe_subscription_id, state = excluded.state,
        current_period_end = excluded.current_period_end, cancel_at_period_end = excluded.cancel_at_period_end,
        cancel_at = excluded.cancel_at, grace_until = excluded.grace_until, last_stripe_event_id = excluded.last_stripe_event_id;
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
BEGIN
    INSERT INTO @schema@.stripe_events AS e (stripe_event_id, event_type, payload, received_at)
    VALUES (ingest_stripe_event.event_id, ingest_stripe_event.event_type, ingest_stripe_event.payload,
            pg_catalog.clock_timestamp())
    ON CONFLICT (stripe_event_id) DO NOTHING;
    -- Held until the end, so that a second delivery waits, and then finds it done.
    SELECT e.* INTO event FROM @schema@.stripe_events e
    WHERE e.stripe_event_id = ingest_stripe_event.event_id FOR NO KEY UPDATE;
    IF event.event_type <> ingest_stripe_event.event_type THEN
        RAISE EXCEPTION 'event % exists already with type %', event_id, event.event_type
            USING ERRCODE = 'unique_violation', HINT = 'An event of Stripe keeps its type. Check the program that sends it.';
    END IF;
    IF event.processed_at IS NULL THEN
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
`retry_stripe_events()` processes it again.
Arguments:
- event_id: Stripe's id of the event.
- event_type: The type, such as `customer.subscription.created`.
- payload: The whole event, as the webhook delivered it.
Errors:
- 23505: The id is stored with another type.
Example:
-- As the service:
SELECT link_stripe_customer(:'ada', 'cus_1');
SELECT processing_error FROM ingest_stripe_event('evt_1', 'customer.subscription.created',
    '{"created": 1700000000, "data": {"object": {"id": "sub_1", "customer": "cus_1", "status": "active"}}}');$$;
GRANT EXECUTE ON FUNCTION ingest_stripe_event(text, text, jsonb) TO service_role;

CREATE OR REPLACE VIEW waiting_stripe_events WITH (security_invoker) AS
    SELECT e.id, e.stripe_event_id, e.event_type, e.payload, e.received_at AS due_at
    FROM stripe_events e WHERE e.processed_at IS NULL;
COMMENT ON VIEW waiting_stripe_events IS 'Events of Stripe that are not applied yet.';

CREATE OR REPLACE FUNCTION retry_stripe_events() RETURNS bigint
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.require_confirmed_rows();
    SELECT pg_catalog.count(i.processed_at)
    FROM (SELECT e.stripe_event_id, e.event_type, e.payload FROM @schema@.waiting_stripe_events e ORDER BY e.due_at, e.id) e,
         LATERAL @schema@.ingest_stripe_event(e.stripe_event_id, e.event_type, e.payload) i
$$;
COMMENT ON FUNCTION retry_stripe_events() IS
$$Retries the Stripe events that could not be processed, and returns the number that succeeded.

Such an event may have named a customer that was not yet known. `maintain()` calls it.
Errors:
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT retry_stripe_events();$$;
GRANT EXECUTE ON FUNCTION retry_stripe_events() TO service_role;

-- Chooses the one subscription that the table subscriptions stores for a user, who may have several
-- at Stripe. The candidates come from Stripe's events, and from a row that the service imported.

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
    'Returns the states of a customer''s subscriptions by the processed events and the given one; age 1 is the latest. Stable. For choose_subscription.';

-- Ada's yearly subscription was imported, so no event describes it. If she buys a longer one and
-- cancels that, the yearly one must count again.
CREATE TABLE @private@.outranked_subscriptions (
    subscription_id        uuid               NOT NULL,
    stripe_subscription_id text,
    state                  subscription_state NOT NULL,
    current_period_end     timestamptz,
    cancel_at_period_end   boolean,
    cancel_at              timestamptz,
    grace_until            timestamptz,
    last_stripe_event_id   text,
    CONSTRAINT outranked_subscriptions_pkey PRIMARY KEY (subscription_id),
    CONSTRAINT outranked_subscriptions_subscription_id_fkey
        FOREIGN KEY (subscription_id) REFERENCES subscriptions (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.outranked_subscriptions IS
    'The terms of an imported subscription, while a better one has its row in subscriptions.';
CREATE INDEX subscriptions_stripe_subscription_id_idx ON subscriptions (stripe_subscription_id);

CREATE OR REPLACE FUNCTION @private@.is_reported(subscription text, event_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM @schema@.stripe_events e
        WHERE coalesce(e.payload #>> '{data,object,charge}', e.payload #>> '{data,object,id}') = subscription
          AND e.event_type LIKE 'customer.subscription.%' AND (e.processed_at IS NOT NULL OR e.id = event_id)
          AND EXISTS (SELECT FROM @private@.all_stripe_customers c WHERE c.stripe_customer_id = e.payload #>> '{data,object,customer}'));
END;
$$;
COMMENT ON FUNCTION @private@.is_reported(text, uuid) IS
    'Internal. Checks whether the given event or a processed one describes a subscription, for a customer that is linked to any user. Stable.';

CREATE OR REPLACE FUNCTION @private@.choose_subscription(person uuid, event_id uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    stored    @schema@.subscriptions;
    outranked @schema@.subscriptions;
    ranked    @schema@.subscriptions[];
    best      @schema@.subscriptions;
BEGIN
    -- Written, not only locked: a user's events that arrive side by side are applied one after the other, and one in an
    -- older snapshot fails with 40001.
    UPDATE @schema@.stripe_customers c SET user_id = c.user_id WHERE c.user_id = person;
    IF NOT FOUND THEN
        UPDATE @schema@.additional_stripe_customers a SET created_at = a.created_at WHERE a.user_id = person;
    END IF;
    SELECT s.* INTO stored FROM @schema@.subscriptions s WHERE s.user_id = person FOR NO KEY UPDATE;
    DELETE FROM @private@.outranked_subscriptions o WHERE o.subscription_id = stored.id
    RETURNING (jsonb_populate_record(stored, to_jsonb(o))).* INTO outranked;

    WITH words AS MATERIALIZED (
        SELECT h.* FROM (SELECT DISTINCT c.stripe_customer_id FROM @private@.all_stripe_customers c WHERE c.user_id = person) c,
                        @schema@.subscription_history(c.stripe_customer_id, event_id) h
    ), candidate (terms, told_at) AS (
        SELECT jsonb_populate_record(stored, jsonb_build_object(
            'stripe_subscription_id', w.subscription, 'state', w.state, 'current_period_end', w.ends_at,
            'cancel_at_period_end', w.cancels, 'cancel_at', w.cancel_at, 'last_stripe_event_id', w.stripe_event_id,
            -- Grace runs from the first failed payment.
            'grace_until', CASE w.state WHEN 'past_due' THEN make_interval(days => community_core.linkup_setting('grace_days'))
                + (SELECT min(f.told_at) FROM words f
                   WHERE f.subscription = w.subscription AND f.age < coalesce(
                       (SELECT min(p.age) FROM words p WHERE p.subscription = w.subscription AND p.state <> 'past_due'), f.age + 1)) END)),
               w.told_at
        FROM words w WHERE w.age = 1
        UNION ALL
        SELECT i.terms, NULL FROM (VALUES (stored), (outranked)) AS i (terms)
        WHERE @private@.paid_until(i.terms) > now() AND NOT @private@.is_reported((i.terms).stripe_subscription_id, event_id)
          -- Nothing could end a row without an id and an end. It yields to any subscription that is more than an abandoned checkout.
          AND ((i.terms).stripe_subscription_id IS NOT NULL OR isfinite(@private@.paid_until(i.terms)) OR NOT EXISTS (
              SELECT FROM words w GROUP BY w.subscription
              -- A join could read all events.
              HAVING NOT (bool_or(w.state = 'none' OR 'incomplete_expired' IS NOT DISTINCT FROM (
                              SELECT e.payload #>> '{data,object,status}' FROM @schema@.stripe_events e
                              WHERE e.stripe_event_id = w.stripe_event_id))
                          AND bool_and(w.state IN ('none', 'canceled')))))
    )
    -- A subscription that is paid counts before one that is not, and then the one that lasts longer.
    SELECT array_agg(c.terms ORDER BY (c.terms).state IN ('trialing', 'active') DESC, (c.terms).state = 'past_due' DESC,
                     (c.terms).current_period_end DESC NULLS LAST, c.told_at DESC NULLS LAST, (c.terms).stripe_subscription_id)
    INTO ranked FROM candidate c;

    -- There is no candidate if the user's only customer now belongs to another user.
    best := ranked[1];
    INSERT INTO @schema@.subscriptions AS s
        (user_id, stripe_subscription_id, state, current_period_end, cancel_at_period_end, cancel_at, grace_until, last_stripe_event_id)
    VALUES (person, best.stripe_subscription_id, coalesce(best.state, 'none'), best.current_period_end,
            best.cancel_at_period_end IS TRUE, best.cancel_at, best.grace_until, best.last_stripe_event_id)
    ON CONFLICT (user_id) DO UPDATE
    SET stripe_subscription_id = excluded.stripe_subscription_id, state = excluded.state,
        current_period_end = excluded.current_period_end, cancel_at_period_end = excluded.cancel_at_period_end,
        cancel_at = excluded.cancel_at, grace_until = excluded.grace_until, last_stripe_event_id = excluded.last_stripe_event_id;
    INSERT INTO @private@.outranked_subscriptions
    SELECT stored.id, r.stripe_subscription_id, r.state, r.current_period_end, r.cancel_at_period_end, r.cancel_at, r.grace_until,
           r.last_stripe_event_id
    FROM unnest(ranked[2:]) r WHERE NOT @private@.is_reported(r.stripe_subscription_id, event_id) LIMIT 1;
END;
$$;
COMMENT ON FUNCTION @private@.choose_subscription(uuid, uuid) IS
    'Internal. Stores the best of a user''s subscriptions. event_id: an event that counts although it is not processed yet. Volatile.';

CREATE OR REPLACE FUNCTION @private@.choose_subscriptions(person uuid, stripe_ids text[], event_id uuid)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.choose_subscription(holder.id, event_id)
    FROM (SELECT person UNION SELECT s.user_id FROM @schema@.subscriptions s WHERE s.stripe_subscription_id = ANY (stripe_ids)
          ORDER BY 1) AS holder (id);
END;
$$;
COMMENT ON FUNCTION @private@.choose_subscriptions(uuid, text[], uuid) IS
    'Internal. Calls choose_subscription for the user who owns these subscriptions of Stripe, and for their former owners. Volatile.';

CREATE OR REPLACE FUNCTION @private@.follow_customer_link() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    stripe_ids text[];
BEGIN
    IF (NEW.user_id, NEW.stripe_customer_id) = (OLD.user_id, OLD.stripe_customer_id)
       OR @private@.unconfirmed_tables() && '{additional_stripe_customers, stripe_customers, stripe_events}' THEN
        RETURN NULL;
    END IF;
    stripe_ids := ARRAY(SELECT h.subscription FROM @schema@.subscription_history(NEW.stripe_customer_id, NULL) h WHERE h.age = 1);
    IF stripe_ids <> '{}' THEN
        PERFORM @private@.choose_subscriptions(NEW.user_id, stripe_ids, NULL);
    END IF;
    -- The webhook of a checkout can link a customer after its user was erased.
    IF EXISTS (SELECT FROM @schema@.users u WHERE u.id = NEW.user_id AND u.state = 'deleted') THEN
        UPDATE @schema@.stripe_events e SET payload = @schema@.without_person(e.payload)
        WHERE e.payload #>> '{data,object,customer}' = NEW.stripe_customer_id
           OR e.payload #>> '{data,previous_attributes,customer}' = NEW.stripe_customer_id
           OR e.payload #>> '{data,object,id}' = NEW.stripe_customer_id;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_customer_link() IS
    'Internal. Trigger: the subscriptions of a customer move with it to its new user. If that user is erased, its events lose their personal data.';
CREATE OR REPLACE TRIGGER stripe_customers_move_subscriptions
    AFTER INSERT OR UPDATE OF user_id, stripe_customer_id ON stripe_customers
    FOR EACH ROW EXECUTE FUNCTION @private@.follow_customer_link();
CREATE OR REPLACE TRIGGER additional_stripe_customers_move_subscriptions
    AFTER INSERT OR UPDATE OF user_id, stripe_customer_id ON additional_stripe_customers
    FOR EACH ROW EXECUTE FUNCTION @private@.follow_customer_link();

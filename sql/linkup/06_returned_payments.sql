-- The check of status() for Stripe's chargebacks and refunds. Stripe leaves the subscription active
-- after both, and their events name no subscription. So the entitlement ends when the application
-- cancels the subscription at Stripe.

CREATE INDEX stripe_events_payment_idx ON stripe_events
    USING hash (coalesce(payload #>> '{data,object,charge}', payload #>> '{data,object,id}'));
CREATE INDEX stripe_events_returned_idx ON stripe_events (received_at)
    WHERE event_type = 'charge.refunded' OR event_type LIKE 'charge.dispute.%';

CREATE OR REPLACE FUNCTION @private@.customer_of_event(event jsonb) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN coalesce(event #>> '{data,object,customer}', event #>> '{data,previous_attributes,customer}', (
        SELECT min(coalesce(e.payload #>> '{data,object,customer}', e.payload #>> '{data,previous_attributes,customer}'))
        FROM @schema@.stripe_events e
        WHERE coalesce(e.payload #>> '{data,object,charge}', e.payload #>> '{data,object,id}')
              IN (event #>> '{data,object,id}', event #>> '{data,object,charge}', event #>> '{data,object,payment_intent}',
                  event #>> '{data,object,payment_method}')));
END;
$$;
COMMENT ON FUNCTION @private@.customer_of_event(jsonb) IS
    'Internal. Returns the customer of a Stripe event, or NULL. A detached card has it only in previous_attributes. A dispute or a review has none, so the stored events of its payment supply it. Stable.';

CREATE OR REPLACE FUNCTION check_returned_payments()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH recent AS (
        SELECT e.payload, e.payload #> '{data,object}' AS object FROM @schema@.stripe_events e
        WHERE (e.event_type = 'charge.refunded' OR e.event_type LIKE 'charge.dispute.%') AND e.received_at > now() - interval '30 days'
        ORDER BY e.received_at DESC LIMIT 1000
    ), returned AS (
        -- A won dispute is final, so the order of arrival does not matter. An inquiry (warning_…) takes no money.
        SELECT min(coalesce(r.object ->> 'charge', r.object ->> 'id')) AS charge, min(@private@.customer_of_event(r.payload)) AS customer,
               (array_agg(r.payload -> 'created' ORDER BY r.payload -> 'created'))[1] AS created
        FROM recent r GROUP BY r.object ->> 'id'
        HAVING bool_or(r.object -> 'refunded' = 'true' OR r.object ->> 'status' IN ('needs_response', 'under_review', 'lost'))
           AND bool_or(r.object ->> 'status' = 'won') IS NOT TRUE
           -- A refunded charge without a customer belongs to no subscription.
           AND bool_or(r.object ->> 'charge' IS NOT NULL OR r.object ->> 'customer' IS NOT NULL)
    )
    SELECT DISTINCT ON (r.charge) $name$@schema@.stripe_events $name$ || r.charge, 'warn', 1::numeric, 'rows',
           format('payment %s has gone back, but %s', r.charge,
                  coalesce('user ' || paying.user_id || ' is still entitled', 'no stored event names its customer')),
           format('SELECT * FROM %s WHERE %L IN (payload #>> ''{data,object,id}'', payload #>> ''{data,object,charge}'')',
                  $name$@schema@.stripe_events$name$, r.charge)
               || @private@.sql_comment(coalesce('Cancel subscription ' || paying.stripe_subscription_id || ' at Stripe.',
                                                 'Pass the event charge.succeeded of this payment to ingest_stripe_event.'))
    FROM returned r LEFT JOIN LATERAL (
        SELECT s.user_id, s.stripe_subscription_id
        FROM @private@.all_stripe_customers c
        JOIN @schema@.subscriptions s ON s.user_id = c.user_id
        JOIN @schema@.entitlements t ON t.user_id = c.user_id
        WHERE c.stripe_customer_id = r.customer AND t.source = 'stripe' AND t.eligible_to_participate
          AND (t.expires_at IS NULL OR t.expires_at > now())
          AND NOT EXISTS (SELECT FROM @private@.all_stripe_customers own
                          JOIN @schema@.stripe_events later ON later.payload #>> '{data,object,customer}' = own.stripe_customer_id
                          WHERE own.user_id = c.user_id AND later.event_type = 'charge.succeeded'
                            AND later.payload -> 'created' > r.created AND later.payload #>> '{data,object,id}' <> r.charge)
        LIMIT 1) AS paying ON true
    WHERE r.customer IS NULL OR paying.user_id IS NOT NULL
    ORDER BY r.charge;
$$;
COMMENT ON FUNCTION check_returned_payments() IS
    'Internal. Names the chargebacks and full refunds of the last 30 days whose user is still entitled, or unknown. Reads the latest 1,000 events. Stable. For community_core.status().';

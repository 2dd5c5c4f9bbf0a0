-- modules: linkup
-- Stripe events about one subscription, often from the same second, are delivered in every order.
-- Events that cannot be applied follow.
SET search_path = linkup;
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(1), '+14155550101', repeat('a', 64), 'Ada', 'Low', '1990-01-01', true, true, true, true);
INSERT INTO stripe_customers (user_id, stripe_customer_id) VALUES (test.id(1), 'cus_1');

CREATE FUNCTION test.event(second int, object jsonb, previous jsonb DEFAULT NULL) RETURNS jsonb LANGUAGE sql RETURN jsonb_build_object(
    'created', second, 'data', jsonb_build_object('object',
        '{"id": "sub_1", "customer": "cus_1", "status": "active", "items": {"data": [{"current_period_end": 5000}]}}' || object)
        || CASE WHEN previous IS NULL THEN '{}' ELSE jsonb_build_object('previous_attributes', previous) END);

-- Delivers up to three events in every order, with ids in the order of arrival.
CREATE FUNCTION test.ends_as(expected text, VARIADIC events jsonb[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    arrival int[];
BEGIN
    FOREACH arrival SLICE 1 IN ARRAY '{{1,2,3},{1,3,2},{2,1,3},{2,3,1},{3,1,2},{3,2,1}}'::int[] LOOP
        DELETE FROM stripe_events;
        DELETE FROM subscriptions;
        PERFORM ingest_stripe_event('evt_' || place, 'customer.subscription.updated', events[n])
        FROM unnest(arrival) WITH ORDINALITY a (n, place) WHERE events[n] IS NOT NULL;
        PERFORM test.equal(max(concat_ws(' ', state, cancel_at_period_end, extract(epoch FROM cancel_at)::int)), expected, arrival::text) FROM subscriptions;
    END LOOP;
END
$$;

SELECT test.ends_as('active t 5000', test.event(1, '{"cancel_at": 5000}'));
SELECT test.ends_as('active f 9000', test.event(1, '{"cancel_at": 9000}'));
SELECT test.ends_as('active f', test.event(1, '{"status": "incomplete"}', '{"default_payment_method": null}'), test.event(1, '{}', '{"status": "incomplete"}'));
SELECT test.ends_as('past_due f', test.event(1, '{}', '{"metadata": {"a": null}}'), test.event(1, '{"status": "past_due"}', '{"status": "active"}'));
SELECT test.ends_as('unpaid f', test.event(1, '{}', '{"status": "trialing"}'),
    test.event(1, '{"status": "past_due"}', '{"status": "active"}'), test.event(1, '{"status": "unpaid"}', '{"status": "past_due"}'));
-- Two changes that cancel out.
SELECT test.ends_as(expected, test.event(1, before::jsonb),
    test.event(2, '{"cancel_at": 5000}', '{"cancel_at": null}'), test.event(2, '{"cancel_at": null}', '{"cancel_at": 5000}'))
FROM (VALUES ('{}', 'active f'), ('{"cancel_at": 5000}', 'active t 5000')) v (before, expected);
-- Nothing shows the order.
SELECT test.ends_as('active f', test.event(1, '{}'), test.event(1, '{"status": "unpaid"}'));

SELECT test.holds(e.processed_at IS NULL AND e.processing_error ~ v.error, v.error)
FROM (VALUES ('v1.', '{"related_object": {"id": "sub_1"}}', 'thin'), ('', test.event(9, '{"status": null}'), 'status NULL'),
             ('', test.event(9, '{"status": "odd"}'), 'odd'), ('', test.event(9, '{"cancel_at": "soon"}'), 'cancel_at')) v (prefix, payload, error),
     ingest_stripe_event(v.error, v.prefix || 'customer.subscription.updated', v.payload) e;
SELECT test.equal(state, 'active') FROM subscriptions;

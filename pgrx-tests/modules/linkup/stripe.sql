-- Sends an event about a subscription whose period ends in so many days. Each event is one second newer than the last.
CREATE SEQUENCE test.second;
CREATE PROCEDURE test.stripe(subscription text, status text, days integer DEFAULT 30, customer text DEFAULT 'cus_1') LANGUAGE sql AS $$
    SELECT linkup.ingest_stripe_event('evt_' || s, 'customer.subscription.updated', jsonb_build_object(
        'created', extract(epoch FROM now())::bigint - 100000 + s, 'data', jsonb_build_object('object', jsonb_build_object(
            'id', subscription, 'customer', customer, 'status', status,
            'current_period_end', extract(epoch FROM now() + make_interval(days => days))::bigint))))
    FROM nextval('test.second') s
$$;
CREATE VIEW test.entitled AS
SELECT * FROM linkup.entitlements WHERE eligible_to_participate AND coalesce(expires_at > now(), true);

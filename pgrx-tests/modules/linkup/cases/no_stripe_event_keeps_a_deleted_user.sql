-- modules: linkup
-- Stripe's events about user 801 arrive in both orders, and she is deleted before, between or after
-- them. Most do not have her customer in their object. Of the same events about user 802, the two
-- that name his customer stay whole.
\ir ../meetings.sql
SELECT link_stripe_customer(test.id(n), 'cus_' || n) FROM generate_series(801, 802) n;
CREATE TABLE test.events (place serial, type text, data text);
INSERT INTO test.events (type, data) VALUES
    ('charge.succeeded', '{"object": {"id": "ch_#", "customer": "cus_#", "billing_details": {"name": "secret #"}}}'),
    ('review.opened', '{"object": {"id": "prv_#", "charge": "ch_#", "ip_address": "secret #"}}'),
    ('charge.dispute.created', '{"object": {"id": "dp_#", "charge": "ch_#", "evidence": {"billing_address": "secret #"}}}'),
    ('payment_method.detached', '{"object": {"id": "pm_#", "customer": null, "billing_details": {"name": "secret #"}},
                                  "previous_attributes": {"customer": "cus_#"}}'),
    ('payment_method.updated', '{"object": {"id": "pm_#", "customer": null, "billing_details": {"name": "secret #"}}}');

DO $$
DECLARE
    step record;
BEGIN
    FOR direction IN 0..1 LOOP
        FOR deletion IN 0..5 LOOP
            BEGIN
                FOR step IN SELECT * FROM (SELECT * FROM test.events UNION ALL SELECT deletion, NULL, NULL) AS steps
                            ORDER BY (place + CASE WHEN type IS NULL THEN 0.5 ELSE 0 END) * (1 - 2 * direction) LOOP
                    IF step.type IS NULL THEN
                        PERFORM delete_user(test.id(801));
                    ELSE
                        PERFORM ingest_stripe_event(step.type || n, step.type, jsonb_build_object('created', 1, 'data', replace(step.data, '#', n::text)::jsonb))
                        FROM generate_series(801, 802) n;
                    END IF;
                END LOOP;
                PERFORM test.equal(string_agg(event_type, ', '), NULL, format('her events, order %s, deletion %s', direction, deletion))
                FROM stripe_events WHERE payload::text ~ 'secret 801';
                PERFORM test.equal(count(*), 2, 'his events') FROM stripe_events WHERE payload::text ~ 'secret 802';
                RAISE SQLSTATE 'UNDO0';
            EXCEPTION WHEN SQLSTATE 'UNDO0' THEN NULL;
            END;
        END LOOP;
    END LOOP;
END $$;

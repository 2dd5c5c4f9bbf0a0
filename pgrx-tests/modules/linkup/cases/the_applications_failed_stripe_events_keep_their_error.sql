-- modules: linkup
-- slow
-- The application handles invoices itself, and one has failed. A subscription event waits for its customer.
\ir ../../../support/consequences/linkup.sql
\ir ../stripe.sql
INSERT INTO stripe_events (stripe_event_id, event_type, payload, processing_error, received_at)
SELECT id, 'invoice.paid', '{"data": {"object": {"customer": "cus_1"}}}', error, now() - interval '1 day'
FROM (VALUES ('failed', 'no printer'), ('new', NULL)) AS events (id, error);
CALL test.stripe('sub_1', 'active');
CREATE VIEW test.open AS
SELECT string_agg(concat_ws(': ', stripe_event_id, processing_error), ', ' ORDER BY stripe_event_id) AS events
FROM stripe_events WHERE processed_at IS NULL;

CALL community_core.maintain();
SELECT test.equal(events, 'evt_1: customer cus_1 is not known, failed: no printer, new') FROM test.open;
SELECT link_stripe_customer(test.id(1), 'cus_1');
SELECT ingest_stripe_event(stripe_event_id, event_type, payload) FROM stripe_events;
CALL community_core.maintain();
SELECT test.equal(events, 'failed: no printer, new') FROM test.open;
SELECT test.equal(count(*), 0, 'warnings') FROM community_core.status() WHERE level <> 'ok' AND object LIKE '%stripe_events';

-- modules: linkup
-- slow
-- One-time checkouts have no customer. User 2 signs in with account 7.
\ir ../../../support/consequences/linkup.sql
INSERT INTO auth.users (id) VALUES (test.id(7));
UPDATE auth_user_map SET auth_user_id = test.id(7) WHERE user_id = test.id(2);
CREATE FUNCTION test.checkout(fields jsonb) RETURNS text RETURN format(
    $$SELECT ingest_stripe_event('evt_1', 'checkout.session.completed', %L); $$,
    jsonb_build_object('created', 1, 'data', jsonb_build_object('object', fields || '{"id": "cs_1", "customer_details": {"name": "Secret"}}')));
CREATE TABLE test.checkouts AS SELECT test.checkout(unnest(ARRAY[
    jsonb_build_object('client_reference_id', test.id(2)),
    jsonb_build_object('client_reference_id', test.id(7)),
    jsonb_build_object('client_reference_id', 'order_1', 'metadata', jsonb_build_object('userId', test.id(2))),
    jsonb_build_object('client_reference_id', test.id(3), 'metadata', jsonb_build_object('for', test.id(2)))])) AS statement;

INSERT INTO test.things VALUES ('whole', $$SELECT payload::text LIKE '%Secret%' FROM stripe_events$$);
INSERT INTO test.causes SELECT c.* FROM test.checkouts, LATERAL (VALUES
    (statement, 'true'),
    (statement || 'SELECT delete_user(test.id(4))', 'true'),
    (statement || 'SELECT delete_user(test.id(2))', 'false'),
    (statement || 'DELETE FROM auth.users WHERE id = test.id(7)', 'false'),
    ('SELECT delete_user(test.id(2)); ' || statement, 'false')) AS c;
\set adopted 'SET LOCAL session_replication_role = replica; INSERT INTO stripe_events (stripe_event_id, event_type, payload) VALUES (''evt_1'', ''order.paid'', ''{"name": "Secret"}''); SET LOCAL session_replication_role = origin; '
INSERT INTO test.causes VALUES
    (test.checkout('{}'), 'false'),
    (test.checkout(jsonb_build_object('client_reference_id', test.id(99), 'metadata', 'text')), 'false'),
    ($$SELECT ingest_stripe_event('evt_1', 'order.paid', '{"id": "cs_1", "customer": "cus_1"}')$$, '22023'),
    ($$SELECT ingest_stripe_event('evt_1', 'order.paid', '"{\"data\": {}}"')$$, '22023'),
    ($$INSERT INTO stripe_events (stripe_event_id, event_type, payload) VALUES ('evt_1', 'order.paid', '{"data": {"object": [1]}}')$$, '22023'),
    (test.checkout('{}') || $$UPDATE stripe_events SET payload = '{"name": "Secret"}'$$, '22023'),
    (:'adopted' || $$INSERT INTO stripe_events TABLE stripe_events ON CONFLICT (id) DO UPDATE SET payload = excluded.payload$$, 'true'),
    (:'adopted' || $$UPDATE stripe_events SET payload = payload || jsonb_build_object('id', test.id(2))$$, '22023');
CALL test.check_causes();

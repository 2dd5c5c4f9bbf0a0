-- modules: linkup
-- A user has an active subscription. Stripe reports payments, disputes and refunds in various
-- combinations, and check_returned_payments() is read after each.
\ir ../../../support/consequences/table.sql
SET search_path = linkup, public;
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(1), '+14155550101', repeat('a', 64), 'Ada', 'Lovelace', '1990-01-01', true, true, true, true);
SELECT link_stripe_customer(test.id(1), 'cus_1');
CREATE PROCEDURE test.send(created integer, type text, object jsonb) LANGUAGE sql AS $$
    SELECT ingest_stripe_event('evt_' || created, type, jsonb_build_object('created', created, 'data', jsonb_build_object('object', object)))
$$;
CREATE PROCEDURE test.dispute(created integer, status text) LANGUAGE sql AS $$
    CALL test.send(created, 'charge.dispute.updated', jsonb_build_object('status', status)
        || '{"id": "dp_1", "charge": "ch_1", "payment_intent": "pi_1", "evidence": {"billing_address": "1 Elm Street"}}')
$$;
CALL test.send(1, 'customer.subscription.created', '{"id": "sub_1", "customer": "cus_1", "status": "active"}');
\set paid 'CALL test.send(2, ''charge.succeeded'', ''{"id": "ch_1", "customer": "cus_1"}''); '
\set disputed 'CALL test.dispute(3, ''needs_response''); '

INSERT INTO test.things VALUES ('hint', $$SELECT substring(hint FROM '/\* (\w+)') FROM check_returned_payments()$$);
INSERT INTO test.causes VALUES
    (:'paid', '-'),
    (:'disputed', 'Pass'),
    (:'paid' || :'disputed', 'Cancel'),
    (:'disputed' || :'paid' || $$CALL test.dispute(4, 'lost')$$, 'Cancel'),
    (:'disputed' || $$CALL test.send(2, 'invoice.paid', '{"id": "in_1", "charge": "ch_1", "customer": "cus_1"}')$$, 'Cancel'),
    (:'disputed' || $$CALL test.send(2, 'payment_intent.succeeded', '{"id": "pi_1", "customer": "cus_1"}')$$, 'Cancel'),
    (:'paid' || $$CALL test.dispute(3, 'warning_needs_response')$$, '-'),
    (:'paid' || $$CALL test.dispute(4, 'won'); $$ || :'disputed', '-'),
    (:'paid' || :'disputed' || $$CALL test.send(4, 'customer.subscription.deleted', '{"id": "sub_1", "customer": "cus_1"}')$$, '-'),
    (:'paid' || :'disputed' || $$CALL test.send(4, 'charge.succeeded', '{"id": "ch_2", "customer": "cus_1"}')$$, '-'),
    (:'paid' || :'disputed' || $$UPDATE entitlements SET source = 'gift'$$, '-'),
    (:'paid' || :'disputed' || $$UPDATE stripe_events SET received_at = now() - interval '31 days'$$, '-'),
    ($$CALL test.send(3, 'charge.refunded', '{"id": "ch_1", "customer": "cus_1", "refunded": true}')$$, 'Cancel'),
    ($$CALL test.send(3, 'charge.refunded', '{"id": "ch_1", "customer": "cus_1", "refunded": false}')$$, '-'),
    ($$CALL test.send(3, 'charge.refunded', '{"id": "ch_1", "customer": null, "refunded": true}')$$, '-'),
    ($$CALL test.send(3, 'charge.dispute.created', '7')$$, '22023');
CALL test.check_causes();

:paid :disputed
SELECT hint FROM community_core.status() WHERE check_name = 'payment_gone' \gset
SELECT test.holds(:'hint' LIKE 'SELECT %/* Cancel subscription sub_1 at Stripe. */', :'hint');
SELECT test.holds(EXISTS (:hint), 'the hint shows the events of the payment');
SELECT 'SELECT test.equal(1 ' || linkup_private.sql_comment('*/ + 1 /*/ /*') || ', 1, ''the comment adds nothing to 1'')' \gexec
SELECT delete_user(test.id(1));
CALL test.dispute(4, 'lost');
SELECT test.equal(count(*), 0, 'disputes lose their evidence, before and after the deletion') FROM stripe_events WHERE payload::text ~ 'Elm';
SELECT test.equal(count(*), 0, 'warnings after the user is deleted') FROM check_returned_payments();

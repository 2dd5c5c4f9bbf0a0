-- modules: linkup
-- SMS status callbacks arrive before and after the worker reports a message as sent. Then Stripe
-- sends events for two customers that belong to the same user.
SET search_path = linkup;
SELECT test.be('service_role');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+1415555010' || n, repeat(n::text, 64), 'Ada', 'Low', '1990-01-01', true, true, true, true FROM generate_series(1, 2) n;

-- A status callback comes after the worker's report, or before it.
SELECT enqueue_sms('SM' || n, test.id(1), '+14155550101', 'notice', '\x01', NULL, NULL) FROM generate_series(1, 2) n;
INSERT INTO sms_messages (direction, from_e164, to_e164, twilio_message_sid, status) VALUES ('out', '+14155550199', '+14155550101', 'SM2', 'sent');
SELECT finish_sms_job(id, attempts, idempotency_key) FROM claim_sms_jobs(9);
UPDATE sms_messages SET status = 'delivered' WHERE twilio_message_sid = 'SM1';
SELECT test.equal(array_agg(status ORDER BY twilio_message_sid), '{delivered,sent}') FROM sms_messages WHERE user_id = test.id(1);
-- A worker that stores its messages itself goes on doing so.
INSERT INTO sms_messages (direction, from_e164, to_e164, twilio_message_sid, status) VALUES ('out', '+14155550199', '+14155550101', 'SM1', 'queued');
SELECT test.equal(array_agg(from_e164 || status), '{+14155550199delivered}') FROM sms_messages WHERE (twilio_message_sid, user_id) = ('SM1', test.id(1));

CREATE FUNCTION pg_temp.report(number int, customer text, status text) RETURNS text LANGUAGE sql RETURN (
    SELECT processing_error FROM ingest_stripe_event('evt_' || number, 'customer.subscription.updated', jsonb_build_object('created', 1700000000 + number,
        'data', jsonb_build_object('object', jsonb_build_object('id', 'sub_' || customer, 'customer', customer, 'status', status,
                                                                'current_period_end', 4102444800, 'description', 'Quillfeather')))));
SELECT link_stripe_customer(test.id(1), 'cus_1'), pg_temp.report(1, 'cus_1', 'unpaid');
SELECT test.equal(pg_temp.report(2, 'cus_2', 'active'), 'customer cus_2 is not known');
SELECT link_stripe_customer(test.id(1), 'cus_2') FROM generate_series(1, 2);
SELECT test.holds(bool_and(eligible_to_participate), 'the waiting event is applied') FROM entitlements;
SELECT pg_temp.report(3, 'cus_1', 'canceled');
SELECT test.equal(array_agg(stripe_subscription_id || state), '{sub_cus_2active}', 'the paid subscription counts') FROM subscriptions;
SELECT test.equal(array_agg(stripe_customer_id), '{cus_1}') FROM stripe_customers;

SELECT test.fails(format('SELECT link_stripe_customer(test.id(2), %L)', customer), '23505', 'another user') FROM unnest('{cus_1,cus_2}'::text[]) customer;
SELECT test.fails($$INSERT INTO additional_stripe_customers (user_id, stripe_customer_id) VALUES (test.id(2), 'cus_1')$$, '23505');
SELECT delete_user(test.id(1)), pg_temp.report(4, 'cus_2', 'canceled');
SELECT test.equal(count(*), 0, 'the erasure knows both customers') FROM stripe_events WHERE payload::text ~ 'Quillfeather';

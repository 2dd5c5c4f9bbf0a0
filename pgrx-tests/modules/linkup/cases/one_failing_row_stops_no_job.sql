-- modules: linkup
-- slow
-- Two rows are due in each of four tables, and the application's trigger refuses the update of one.
\ir ../../../support/consequences/linkup.sql
INSERT INTO linkups (id, initiator_user_id, region_id, brief, linkup_create_key, acceptance_window_ends_at)
SELECT test.id(n), test.id(n), test.id(9), '{"activity_key": "tea"}', n, now() FROM generate_series(1, 2) n;
INSERT INTO safety_holds (id, user_id, state, expires_at) SELECT test.id(n), test.id(n), 'soft_hold', now() FROM generate_series(1, 2) n;
SELECT link_stripe_customer(test.id(6), 'cus_6');
INSERT INTO stripe_events (id, stripe_event_id, event_type, payload)
SELECT test.id(n), n, 'customer.subscription.deleted', '{"created": 1, "data": {"object": {"id": "sub_6", "customer": "cus_6"}}}'
FROM generate_series(1, 2) n;
INSERT INTO sms_outbound_jobs (id, to_e164, purpose, idempotency_key, body_ciphertext, created_at, available_at)
SELECT test.id(n), '+12025550101', 'news', n, '\x01', now() - interval '91 days', now() - make_interval(days => CASE n WHEN 3 THEN 89 ELSE 91 END)
FROM generate_series(1, 3) n;
CREATE FUNCTION test.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'not this one'; END $$;
SELECT format('CREATE TRIGGER refuse BEFORE UPDATE ON %I FOR EACH ROW WHEN (OLD.id = test.id(1)) EXECUTE FUNCTION test.refuse()', name)
FROM unnest('{linkups, safety_holds, stripe_events, sms_outbound_jobs}'::text[]) name \gexec
CREATE VIEW test.done AS
SELECT string_agg(test.number(id)::text, '' ORDER BY id) AS rows FROM (
    SELECT id FROM linkups WHERE state = 'expired' UNION ALL SELECT id FROM safety_holds WHERE state = 'none'
    UNION ALL SELECT id FROM stripe_events WHERE processed_at IS NOT NULL
    UNION ALL SELECT id FROM sms_outbound_jobs WHERE status = 'failed' AND body_ciphertext IS NULL) AS done;

CALL community_core.maintain();
SELECT test.equal(rows, '2222') FROM test.done;
SELECT test.equal(count(*), 4, 'warnings'), min(hint) AS hint FROM community_core.status()
WHERE check_name = 'skipped_row' AND detail LIKE '%' || test.id(1) || ': not this one' \gset
DROP FUNCTION test.refuse CASCADE;
:hint;
SELECT test.equal(rows, '11112222') FROM test.done;
SELECT test.equal(count(*), 0, 'warnings') FROM community_core.status() WHERE check_name = 'skipped_row';

-- modules: spaces,linkup
-- A paused webhook, an unverified account and a missing card hold these rows back.
SET session_replication_role = replica;
INSERT INTO spaces.webhooks (id, space_id, target_url, event_types, status)
VALUES (test.id(1), test.id(1), 'https://example.org/1', '{post.published}', 'paused'),
       (test.id(2), test.id(1), 'https://example.org/2', '{post.published}', 'active');
INSERT INTO spaces.payout_accounts (id, profile_id, provider, external_account_id, kyc_status)
VALUES (test.id(1), test.id(1), 'stripe', 'acct_1', 'pending'), (test.id(2), test.id(2), 'stripe', 'acct_2', 'verified');
INSERT INTO spaces.payment_methods (id, profile_id, provider, external_id) VALUES (test.id(2), test.id(2), 'stripe', 'pm_2');
INSERT INTO spaces.spaces (id, name, slug) VALUES (test.id(1), 'Chess', 'chess');
CREATE PROCEDURE add_rows(owner int, how_many int, age interval) LANGUAGE sql AS $$
    INSERT INTO spaces.webhook_deliveries (webhook_id, event_type, payload, available_at)
    SELECT test.id(owner), 'post.published', '{}', now() - age - n * interval '1 ms' FROM generate_series(1, how_many) n;
    INSERT INTO spaces.payout_jobs (payout_account_id, idempotency_key, amount, currency, scheduled_for)
    SELECT test.id(owner), gen_random_uuid(), 5, 'EUR', now() - age - n * interval '1 ms' FROM generate_series(1, how_many) n;
    INSERT INTO spaces.pledges (profile_id, payment_method_id, target_type, target_id, interval, amount, currency, next_charge_at)
    SELECT test.id(owner), test.id(owner), 'space', test.id(1), 'week', 5, 'EUR', now() - age - n * interval '1 ms' FROM generate_series(1, how_many) n;
$$;
CALL add_rows(1, 25000, '30 days');
INSERT INTO linkup.sms_outbound_jobs (idempotency_key, to_e164, purpose, status, last_error)
SELECT n, '+15550100000', 'reminder', 'failed', 'no sms_consent' FROM generate_series(1, 25000) n;
CREATE TEMPORARY TABLE queues AS
SELECT unnest('{spaces.webhook_deliveries, spaces.payout_jobs, spaces.pledges, linkup.sms_outbound_jobs}'::regclass[]) AS queue;
SELECT 'ANALYZE ' || queue FROM queues \gexec
CREATE VIEW checks AS
SELECT string_agg(DISTINCT concat_ws(' ', level, value, substring(detail FROM 'not all.*')), ', ') FROM community_core.status()
WHERE check_name = 'queue' AND object IN ('spaces.webhook_deliveries', 'spaces.payout_jobs', 'spaces.pledges');

-- Each chosen row is read twice: in the order of time, and by its id.
SELECT pg_stat_force_next_flush();
BEGIN;
SELECT test.equal((TABLE checks), 'ok 0 not all rows were read');
SELECT test.holds(seq_tup_read + idx_tup_fetch < 25000, 'rows read of ' || relname) FROM pg_stat_xact_user_tables JOIN queues ON queue = relid;
COMMIT;

CALL add_rows(2, 1, '1 hour');
SELECT test.equal((TABLE checks), 'warn 1 not all rows were read');
CALL add_rows(2, 1, '2 days');
SELECT test.equal((TABLE checks), 'error 2 not all rows were read');

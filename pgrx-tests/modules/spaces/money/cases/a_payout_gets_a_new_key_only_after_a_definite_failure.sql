-- modules: spaces
-- slow
\ir ../payer.sql
SELECT id, scheduled_for AS start FROM enqueue_payout('a', test.id(900), 10, 'EUR', now() - interval '3 days') \gset
SELECT test.equal(max(provider_key), 'a') FROM claim_payout_jobs(9, :'start');
SELECT test.holds(finish_payout_job(:'id', 1, failure => 'timeout', at => :'start'));
SELECT test.equal(max(provider_key), 'a') FROM claim_payout_jobs(9, timestamptz :'start' + '1 hour');
UPDATE payout_jobs SET provider_key = 'b', first_sent_at = NULL;
SELECT test.equal(max(provider_key), 'a', 'an expired lease') FROM claim_payout_jobs(9, timestamptz :'start' + '23 hours');
SELECT test.equal(count(*), 0) FROM claim_payout_jobs(9, timestamptz :'start' + '24 hours');
SELECT test.be('none');
SELECT test.equal(string_agg(check_name, ' '), 'payment_unknown', 'the worker is not blamed')
FROM community_core.status() WHERE object = 'spaces.payout_jobs' AND level <> 'ok';
SELECT test.be('service_role');

SELECT if_failed FROM unsettled_payments() \gexec
SELECT test.holds(NOT finish_payout_job(:'id', 3, failure => 'not paid', definite => true), 'a repeated report');
SELECT provider_key AS second, test.holds(provider_key <> 'a' AND idempotency_key = 'a') FROM claim_payout_jobs(9, now() + '1 hour') \gset
SELECT test.holds(NOT submit_payout_job(:'id', 3, 'po_1') AND submit_payout_job(:'id', 4, 'po_1'));
SELECT test.equal(count(*), 0, 'it is with the provider') FROM claim_payout_jobs(9, now() + '2 hours');
SELECT test.holds(finish_payout_job(:'id', 4, 'po_1'));

-- The bank sends it back.
SELECT test.fails(format($$SELECT finish_payout_job(%L, 4, failure => 'account_closed')$$, :'id'), '23514', 'definite');
SELECT test.equal((status, provider_key), ('paid'::text, :'second'::text)) FROM payout_jobs;
SELECT test.holds(finish_payout_job(:'id', 4, failure => 'account_closed', definite => true));
SELECT test.holds(NOT finish_payout_job(:'id', 4, 'po_1'), 'a late report of the success');
SELECT test.holds(retry_payout_job(:'id'));
SELECT test.holds(bool_and(provider_key NOT IN ('a', :'second') AND external_id IS NULL)) FROM claim_payout_jobs(9);

-- The worker times out, but the provider pays.
SELECT test.holds(finish_payout_job(:'id', 5, failure => 'timeout'));
SELECT test.holds(finish_payout_job(:'id', 5, 'po_2'));
SELECT test.equal(count(*), 0) FROM claim_payout_jobs(9, now() + '1 hour');
SELECT test.equal(string_agg(type, ' ' ORDER BY created_at), 'payout.paid payout.dead payout.paid') FROM notifications WHERE channel = 'email';

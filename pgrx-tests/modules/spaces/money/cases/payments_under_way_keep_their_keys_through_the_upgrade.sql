-- release: 0.2.0
-- slow
\set modules spaces
\ir ../../../../support/only_modules.sql
\ir ../payer.sql
SELECT test.pledge();
SELECT id AS donation FROM claim_due_pledges(99) WHERE profile_id = test.id(900) \gset
SELECT enqueue_payout('under way', test.id(900), 10, 'EUR');
SELECT id AS job, updated_at FROM claim_payout_jobs(99) WHERE payout_account_id = test.id(900) \gset
SELECT test.be('none');
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(max(updated_at), :'updated_at') FROM payout_jobs WHERE id = :'job';
SELECT test.equal(count(*), 0) FROM claim_due_pledges(99, now() + '25 hours') WHERE id = :'donation';
SELECT test.equal(count(*), 0) FROM claim_payout_jobs(99, now() + '25 hours') WHERE id = :'job';
SELECT test.equal(max(provider_key), :'donation') FROM claim_due_pledges(99, now() + '1 hour') WHERE id = :'donation';
SELECT test.equal(max(provider_key), 'under way') FROM claim_payout_jobs(99, now() + '1 hour') WHERE id = :'job';
SELECT test.holds(submit_payout_job(:'job', 2, 'po_upgraded'));

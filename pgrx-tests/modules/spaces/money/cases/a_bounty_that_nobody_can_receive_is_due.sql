-- modules: spaces
-- slow
-- Person 0 sponsors five bounties. Recipient 1 has no payout account, the payout of 2 is queued, that of 3 is under way, and a
-- worker claims that of 4 during the deletion. Bounty 5 expires.
\ir ../../../../support/race.sql
SET search_path = spaces, public;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(0, 5) AS n;
INSERT INTO profiles (id) SELECT id FROM auth.users;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(0), 'club', 'Club', test.id(0));
INSERT INTO events (id, space_id, title, start_at, end_at, status)
SELECT test.id(n), test.id(0), 'Fair', now() + '8 days', now() + '9 days', 'published' FROM generate_series(1, 5) AS n;
INSERT INTO payout_accounts (id, profile_id, provider, external_account_id, kyc_status)
SELECT test.id(n), test.id(n), 'bank', 'acct_' || n, 'verified' FROM generate_series(2, 4) AS n;
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
SELECT id, test.id(0), 'event', id, 50, 'EUR', now() + '1 day' FROM events;
SELECT fund_bounty(test.id(n), 'pi_' || n) FROM generate_series(1, 5) AS n;
SELECT release_bounty(test.id(3), test.id(3)), claim_payout_jobs(9);
SELECT release_bounty(test.id(4), test.id(4));
CALL test.race('SELECT claim_payout_jobs(9)', 'DELETE FROM auth.users WHERE id = test.id(4)');
SELECT test.equal(error, NULL) FROM test.other;
SELECT release_bounty(test.id(n), test.id(n)) FROM generate_series(1, 2) AS n;

UPDATE auth.users SET deleted_at = now() WHERE id IN (test.id(1), test.id(2));
SELECT test.equal(count(*), 0, 'due after a soft deletion') FROM refunds_due();
DELETE FROM auth.users WHERE id IN (test.id(1), test.id(2), test.id(3));
SELECT report_refund('pi_5', 're_part', amount => 20), test.equal((SELECT status FROM bounties WHERE id = test.id(5)), 'funded');
SELECT expire_bounties(9, now() + '2 days');
SELECT test.equal(array_agg(payment_id || ' ' || amount::integer ORDER BY payment_id), '{pi_1 50, pi_2 50, pi_5 30}') FROM refunds_due();
SELECT test.equal(enqueue_bounty_payouts(), 0, 'new payouts');
SELECT test.equal(array_agg(payout_account_id ORDER BY payout_account_id), ARRAY[test.id(3), test.id(4)]) FROM payout_jobs;
SELECT test.equal(count(*), 0, 'warnings') FROM check_withheld_payments() WHERE level = 'warn';

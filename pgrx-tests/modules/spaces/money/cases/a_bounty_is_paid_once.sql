-- modules: spaces
-- slow
-- Person 2 has the payout accounts 21 and 22, and person 3 has account 23. A bounty of 50 is funded.
\ir ../../../../support/consequences/table.sql
SET search_path = spaces;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO posts (id, space_id, author_id, post_type, title) VALUES (test.id(11), test.id(10), test.id(1), 'question', 'Peat?');
INSERT INTO payout_accounts (id, profile_id, provider, external_account_id, kyc_status)
SELECT test.id(n), test.id(2 + n / 23), 'acme', 'acct_' || n, 'verified' FROM generate_series(21, 23) n;
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
VALUES (test.id(12), test.id(1), 'question', test.id(11), 50, 'EUR', now() + '7 days');
SELECT report_bounty_payment(test.id(12), 'pi_1');
\set release 'INSERT INTO bounty_transactions (bounty_id, transaction_type, amount, currency, recipient_id, reference) VALUES (test.id(12), ''released'', 50, ''EUR'', test.id(2), ''tr_1''); '
\set import 'INSERT INTO payout_jobs (idempotency_key, payout_account_id, amount, currency, status, external_id, processed_at) VALUES (''bounty:'' || test.id(12), test.id(22), 50, ''EUR'', ''paid'', ''po_1'', now() - interval ''8 years'')'

INSERT INTO test.things VALUES ('payouts', $$SELECT status || ':' || test.number(payout_account_id) FROM payout_jobs$$);
INSERT INTO test.causes SELECT $$SELECT test.be('service_role'); $$ || statements || '; SELECT enqueue_bounty_payouts()', expected FROM (VALUES
    (:'release', 'queued:21'),
    (:'release' || 'DELETE FROM payout_jobs', '23514'),
    (:'release' || $$UPDATE payout_jobs SET idempotency_key = 'correction'$$, '23514'),
    (:'release' || 'UPDATE payout_jobs SET payout_account_id = test.id(22)', 'queued:22'),
    (:'release' || 'UPDATE payout_jobs SET payout_account_id = test.id(23)', '23514'),
    (:'release' || 'SELECT claim_payout_jobs(1); UPDATE payout_jobs SET payout_account_id = test.id(22)', '23514'),
    (:'release' || $$SELECT report_refund('pi_1', 're_1'); DELETE FROM payout_jobs$$, '-'),
    (:'release' || $$SELECT test.be('none'); DELETE FROM auth.users WHERE id = test.id(2)$$, '-'),
    (:'import' || '; ' || :'release', 'paid:22'),
    (:'release' || :'import', 'paid:22'),
    (:'release' || :'import' || ' ON CONFLICT DO NOTHING; ' || :'import' || ' ON CONFLICT DO NOTHING', 'paid:22'),
    (:'release' || :'import' || '; DELETE FROM payout_jobs', '23514'),
    (:'release' || 'SELECT claim_payout_jobs(1); ' || :'import', '23505'),
    ($$SELECT enqueue_payout('fee', test.id(21), 5, 'EUR'); DELETE FROM payout_jobs$$, '-'),
    ($$SELECT enqueue_payout('fee', test.id(21), 5, 'EUR'); UPDATE payout_jobs SET payout_account_id = test.id(22)$$, '23514')
) AS c (statements, expected);
CALL test.check_causes();
:release
-- Another payout would pay the bounty twice, so the hint must not ask for one.
DO $$
DECLARE
    hint text;
BEGIN
    BEGIN
        UPDATE payout_jobs SET amount = 40;
    EXCEPTION WHEN check_violation THEN
        GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    END;
    PERFORM test.holds(hint LIKE '%payout_account_id%', hint);
END
$$;

-- modules: spaces
-- slow
\ir ../payer.sql
SELECT test.pledge();
SELECT id, provider_key AS key, first_sent_at AS sent FROM claim_due_pledges(9, now() - interval '2 days') \gset
SELECT test.equal(ARRAY[idempotency_key, provider_key], ARRAY[id, id]::text[]) FROM donations;
SELECT test.equal(max(provider_key), :'key') FROM claim_due_pledges(9, timestamptz :'sent' + '23 hours');
SELECT test.equal(count(*), 0, 'a second claim does not prolong the key') FROM claim_due_pledges(9, timestamptz :'sent' + '24 hours');

SELECT test.be('none');
SELECT test.holds(bool_or(level = 'warn' AND hint ~ ('complete_donation.*' || :'id')))
FROM community_core.status() WHERE (check_name, object) = ('payment_unknown', 'spaces.donations');
SELECT test.be('service_role');
SELECT if_failed FROM unsettled_payments() \gexec
SELECT test.equal(count(*), 0) FROM unsettled_payments();
SELECT provider_key AS second, test.holds(provider_key <> :'key' AND idempotency_key = :'key') FROM donations \gset
SELECT test.equal(provider_key, :'second', 'a repeated report') FROM fail_donation(:'id', 'not paid', definite => true);

SELECT test.pledge();
SELECT id FROM claim_due_pledges(9, now() - interval '2 days') \gset
SELECT test.equal(status, 'pending') FROM submit_donation(:'id', 'pi_debit');
SELECT test.fails(format('SELECT submit_donation(%L, NULL)', :'id'), '22004');
SELECT test.fails(format('SELECT submit_donation(%L, ''pi_other'')', :'id'), '23514');
SELECT test.equal(count(*), 0, 'it is with the provider') FROM claim_due_pledges(9, now() - interval '47 hours');
SELECT test.be('none');
SELECT test.equal(max(level), 'ok') FROM check_unsettled_payments();
SELECT test.equal(provider_key, :'id', 'the failure is not definite') FROM fail_donation(:'id', 'timeout');

-- The check stops counting, but finds the one unknown outcome behind many direct debits.
SELECT test.be('service_role');
SELECT test.pledge() FROM generate_series(1, 1002);
SELECT count(*) FROM generate_series(1, 11) AS round, claim_due_pledges(100 + 0 * round, now() - interval '2 days');
SELECT submit_donation(id, 'pi_' || id) FROM (SELECT id FROM donations WHERE status = 'pending' ORDER BY id LIMIT 1001) AS debits;
SELECT test.be('none');
SELECT test.equal(max(level || ' ' || value), 'warn 1000') FROM check_unsettled_payments();

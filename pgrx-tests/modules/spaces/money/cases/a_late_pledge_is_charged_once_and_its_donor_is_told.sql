-- modules: spaces
-- A monthly pledge is six months overdue, and its payment method has expired. The method becomes
-- valid again, the pledge is charged, and the donor disputes part of the charge.
\ir ../payer.sql
INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency, payment_method_id, created_at, starts_at)
VALUES (test.id(900), 'profile', test.id(900), 'month', 25, 'EUR', test.id(900), now() - interval '7 months', now() - interval '6 months 3 days');
UPDATE payment_methods SET expires_at = now() - interval '6 months';
SELECT test.equal(count(*), 0, 'pledges claimed with an expired method') FROM generate_series(1, 3) n, claim_due_pledges(n);
SELECT test.equal(array_agg(payload ->> 'obstacle'), '{payment_method}', 'told once') FROM notifications WHERE (type, channel) = ('pledge.held', 'email');

UPDATE payment_methods SET expires_at = NULL;
SELECT test.equal(sum(amount), 25, 'amount claimed for one month'), test.holds(min(period_start) > now() - interval '1 month')
FROM generate_series(1, 9) n, claim_due_pledges(n);
SELECT test.equal(obstacle, NULL), test.holds(next_charge_at > now()) FROM pledges;

-- A chargeback's fee can be more than its amount.
SELECT id AS donation FROM donations \gset
SELECT complete_donation(:'donation', 'ch_1', 1);
SELECT id AS refund FROM refund_donation(:'donation', 'dispute', 10) \gset
SELECT test.equal(charged_amount, 10, 'amount of the chargeback'), test.equal(received_amount, 25, 'chargeback plus its fee')
FROM complete_donation(:'refund', 'dp_1', 15);
SELECT test.equal(ARRAY[given, fees, refunded, received], '{25,16,10,-1}', 'given, fees, refunded and received') FROM donation_totals('profile', test.id(900));

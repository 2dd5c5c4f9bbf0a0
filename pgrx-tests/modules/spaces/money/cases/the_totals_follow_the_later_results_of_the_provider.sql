-- modules: spaces
-- The provider reports a donation of 40 USD as declined, then as paid, and then with a fee. A
-- refund succeeds and later fails. Pledges whose donor covers the fees follow.
\ir ../payer.sql
INSERT INTO donations (profile_id, target_type, target_id, amount, currency) VALUES (test.id(900), 'profile', test.id(900), 40, 'USD') RETURNING id \gset
\set received '(SELECT received FROM donation_totals(''profile'', test.id(900)))'
SELECT fail_donation(:'id', 'card_declined');
SELECT settled_at FROM complete_donation(:'id', 'ch_1') \gset
SELECT test.equal(:received, 40, 'declined, then paid');
SELECT test.equal(settled_at, :'settled_at') FROM complete_donation(:'id', 'ch_1', 1.5);
SELECT complete_donation(:'id', 'ch_1');
SELECT test.equal(:received, 38.5, 'a repeated report keeps the late fee');
SELECT test.fails('UPDATE donations SET fee_amount = 2, revision = revision + 1', '23514');

SELECT id AS refund FROM refund_donation(:'id', 'first', 30) \gset
SELECT complete_donation(:'refund', 're_1', receipt_url => 'https://example.org/receipt');
SELECT test.equal(:received, 8.5, 'amount received after the refund');
SELECT fail_donation(:'refund', 'the card is closed', definite => true);
SELECT test.equal(:received, 38.5, 'the refund came back');
SELECT test.fails(format('SELECT complete_donation(%L, ''re_1'')', :'refund'), '23514', 'has failed');
SELECT test.equal(amount, 40, 'amount of the second refund') FROM refund_donation(:'id', 'second');
SELECT test.fails(format('SELECT complete_donation(%L, ''re_2'')', :'refund'), '23514', 'refunded_amount');
SELECT test.equal(string_agg(type, ' ' ORDER BY created_at), 'donation.completed donation.refunded donation.refund_failed') FROM notifications WHERE channel = 'email';
SELECT test.equal(count(*), 2, 'audit entries about donations') FROM audit_logs WHERE entity_type = 'donation';

-- A pledge is booked with the amount that it was claimed with, whatever the fee turns out to be.
SELECT test.pledge(covers_fees => true);
SELECT test.fails($$SELECT claim_due_pledges(9, fixed_fees => '{"dollar": 0.30}')$$, '22023');
SELECT id, test.equal(charged_amount, 103.30, 'charge including the estimated fee')
FROM claim_due_pledges(9, fee_rate => 0.029, fixed_fees => '{"USD": 0.30}') \gset
SELECT test.equal(ARRAY[charged_amount, received_amount], '{103.30, 100}', 'charged and received with the estimated fee') FROM complete_donation(:'id', 'ch_2');
SELECT test.equal(ARRAY[charged_amount, received_amount], '{103.30, 101.30}', 'charged and received with the actual fee')
FROM complete_donation(:'id', 'ch_2', 2);
SELECT test.equal(amount, 103.30, 'amount refunded for the pledge') FROM refund_donation(:'id', 'third');
SELECT test.pledge(covers_fees => true);
SELECT id, charged_amount FROM claim_due_pledges(9) \gset
SELECT test.fails(format('SELECT complete_donation(%L, ''ch_3'', 101)', :'id'), '23514');
SELECT test.equal(charged_amount, :charged_amount) FROM complete_donation(:'id', 'ch_3', 3.20);

SELECT test.pledge(covers_fees => true);
SELECT test.equal(max(charged_amount), 103.30, 'charge with an untidy currency code')
FROM claim_due_pledges(9, fee_rate => 0.029, fixed_fees => '{"usd ": 0.30}');

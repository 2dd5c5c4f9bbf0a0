-- modules: spaces
-- slow
-- A late fee, a timeout, another currency and a huge amount change no payment that they should not.
\ir ../../staff_site.sql
\ir ../payer.sql
INSERT INTO donations (id, target_type, target_id, amount, currency, donor_covers_fees, fee_amount)
VALUES (test.id(50), 'space', test.id(10), 100, 'USD', true, 3.30), (test.id(51), 'space', test.id(10), 100, 'USD', true, 0);
SELECT test.equal((charged_amount, received_amount)::text, '(103.3000,98.4500)') FROM complete_donation(test.id(50), 'ch_1', 4.85);
SELECT test.equal(charged_amount, 104.85, 'without an estimate') FROM complete_donation(test.id(51), 'ch_2', 4.85);

SELECT (complete_donation(id, 're_1')).id AS refund FROM refund_donation(test.id(50), 'all') \gset
SELECT test.fails(format($$SELECT fail_donation(%L, 'timeout', %L)$$, :'refund', definite), '23514', 'definite => true') FROM unnest('{f, NULL}'::boolean[]) AS definite;
SELECT test.equal(status, 'failed') FROM fail_donation(:'refund', 'returned', definite => true);

SELECT enqueue_payout('march', test.id(900), 2400, 'EUR');
DELETE FROM payout_jobs;
SELECT enqueue_payout('march', test.id(900), 240, 'EUR');
SELECT finish_payout_job(id, attempts, failure => 'timeout', at => now() - interval '1 hour') FROM claim_payout_jobs(1);
SELECT test.fails('DELETE FROM payout_jobs', '23514', 'is kept');
SELECT finish_payout_job(id, attempts, 'po_1') FROM claim_payout_jobs(1);
SELECT test.fails($$SELECT finish_payout_job(id, attempts, failure => 'timeout') FROM payout_jobs$$, '23514', 'definite => true');
SELECT test.holds(finish_payout_job(id, attempts, failure => 'returned', definite => true)) FROM payout_jobs;

SELECT test.fails(statement, '23514', 'less than 1000000000000') FROM unnest(ARRAY[
    $$INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency) VALUES (test.id(2), 'space', test.id(10), 'week', 1e12, 'EUR')$$,
    $$INSERT INTO donations (target_type, target_id, amount, currency) VALUES ('space', test.id(10), 1e12, 'EUR')$$,
    $$INSERT INTO bounties (target_type, target_id, amount, currency, expires_at) VALUES ('event', test.id(30), 1e12, 'EUR', now() + '1 day')$$,
    $$INSERT INTO event_ticket_types (event_id, name, price) VALUES (test.id(30), 'Gold', 1e12)$$,
    $$UPDATE events SET price = 1e12$$,
    $$SELECT enqueue_payout('huge', test.id(900), 1e12, 'EUR')$$]) AS statement;

-- The same number in another currency is another price, so an earlier checkout must not pay the ticket.
SELECT test.be(2);
SELECT id AS earlier FROM book_ticket(test.id(30)) \gset
SELECT test.be(1);
UPDATE events SET currency = 'JPY';
SELECT test.be(2);
SELECT test.equal((price::integer, currency, id <> :'earlier')::text, '(15,JPY,t)') FROM book_ticket(test.id(30));
SELECT test.be('service_role');
SELECT test.fails(format('SELECT pay_ticket(id, %L) FROM event_tickets', payment), '23514', 'payment_id must')
FROM unnest(ARRAY['', '4111 1111 1111 1111']) AS payment;

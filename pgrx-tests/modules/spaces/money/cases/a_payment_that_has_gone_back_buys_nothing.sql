-- modules: spaces
-- slow
\ir ../../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, price, currency, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 days', now() + '9 days', 20, 'EUR', 'published');
SELECT test.be(2), book_ticket(test.id(21)), test.be('none');
UPDATE event_tickets SET id = test.id(60);
INSERT INTO payout_accounts (id, profile_id, provider, external_account_id, kyc_status) VALUES (test.id(2), test.id(2), 'bank', 'acct', 'verified');
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
SELECT test.id(n), test.id(1), 'event', test.id(21), 5, 'EUR', now() + '1 day' FROM generate_series(50, 51) AS n;
SELECT report_bounty_payment(test.id(50), 'pi_1');
CREATE PROCEDURE test.follow_hints() LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE (SELECT string_agg(hint, '; ') FROM community_core.status() WHERE check_name = 'payment_gone');
END $$;
\set back 'SELECT report_refund(''pi_1'', ''dp_1''); '
\set release 'SELECT release_bounty(test.id(50), test.id(2)); '
\set claim 'SELECT claim_payout_jobs(9); '
\set fee 'SELECT enqueue_payout(''bounty:fee'', test.id(2), 7, ''EUR''); '
\set ticket 'SELECT report_ticket_payment(test.id(60), ''pi_2''); UPDATE reported_payments SET status = ''refunded'' WHERE payment_id = ''pi_2''; '

INSERT INTO test.things VALUES
    ('bounty', $$SELECT status FROM bounties WHERE id = test.id(50)$$),
    ('claimed', $$SELECT amount::int FROM claim_payout_jobs(9, now() + '2 hours')$$),
    ('named', $$SELECT split_part(object, ' ', 1) FROM check_returned_payments()$$);
INSERT INTO test.causes VALUES
    (:'release', 'released | 5 | -'),
    (:'back' || :'back', 'refunded | - | -'),
    ($$SELECT dispute_bounty(test.id(50), 'Mine'); $$ || :'back', 'refunded | - | -'),
    (:'back' || :'release', '23514'),
    -- An earlier release left such a bounty funded.
    ($$UPDATE reported_payments SET status = 'refunded'; $$ || :'release', '23514'),
    (:'release' || :'back', 'released | - | -'),
    (:'release' || :'back' || :'fee', 'released | 7 | -'),
    (:'release' || :'back' || $$UPDATE reported_payments SET status = 'booked'$$, 'released | 5 | -'),
    (:'release' || :'claim' || :'back' || :'fee', 'released | - | spaces.payout_jobs'),
    (:'release' || :'claim' || :'back' || :'fee' || $$SELECT finish_payout_job(id, 1, failure => 'no', definite => true) FROM payout_jobs$$, 'released | 7 | -'),
    (:'release' || :'claim' || $$SELECT finish_payout_job(id, 1, 'po_1') FROM payout_jobs; $$ || :'back', 'released | - | spaces.payout_jobs'),
    ($$SELECT pay_ticket(test.id(60), 'pi_2'); SELECT report_refund('pi_2', 'dp_2')$$, 'funded | - | -'),
    -- An earlier release left such a ticket booked.
    (:'ticket', 'funded | - | spaces.event_tickets'),
    (:'ticket' || :'release' || :'claim' || :'back' || 'CALL test.follow_hints()', 'released | - | -'),
    (:'back' || $$SELECT pay_ticket(test.id(60), 'pi_1')$$, '23514'),
    ($$SELECT report_bounty_payment(test.id(51), 'pi_3'); SELECT report_refund('pi_3', 're_3'); $$ || :'back'
     || $$SELECT fund_bounty(test.id(51), 'pi_3')$$, '23514');
CALL test.check_causes();

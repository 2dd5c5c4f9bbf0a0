-- modules: spaces
-- slow
-- Each bounty gets random steps. The model knows its status, and whether its payment has gone back and its payout has left.
SET search_path = spaces, public;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(0, 40) AS n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(0), 'club', 'Club', test.id(0));
INSERT INTO events (id, space_id, title, start_at, end_at, status)
SELECT test.id(n), test.id(0), 'Fair', now() + '8 days', now() + '9 days', 'published' FROM generate_series(1, 40) AS n;
INSERT INTO payout_accounts (id, profile_id, provider, external_account_id) SELECT id, id, 'bank', 'acct_' || right(id::text, 2) FROM events;
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
SELECT id, test.id(0), 'event', id, 50, 'EUR', now() + '1 day' FROM events;
SELECT setseed(0.62);
DO $$
DECLARE
    steps CONSTANT text[] := '{report, dispute, release, release, release, verify, verify, verify, claim, claim, claim, fail, refund, refund}';
    endings text[] := '{}';
BEGIN
    FOR n IN 1 .. 40 LOOP
        DECLARE
            bounty  CONSTANT uuid := test.id(n);
            payment CONSTANT text := 'pi_' || n;
            state       text := 'funded';
            is_back     boolean := false;
            is_verified boolean := false;
            has_left    boolean := false;
            is_due      boolean;
            history     text := '';
            step        text;
        BEGIN
            FOR turn IN 0 .. 12 LOOP
                step := CASE turn WHEN 0 THEN 'report' WHEN 12 THEN 'claim' ELSE steps[1 + floor(cardinality(steps) * random())] END;
                history := history || ' ' || step;
                IF turn = 0 AND n % 2 = 0 THEN
                    PERFORM fund_bounty(bounty, payment);
                ELSIF step = 'report' THEN
                    PERFORM report_bounty_payment(bounty, payment);
                ELSIF step = 'dispute' AND state = 'funded' THEN
                    PERFORM dispute_bounty(bounty, 'Mine');
                    state := 'disputed';
                ELSIF step = 'release' AND state = 'refunded' THEN
                    PERFORM test.fails(format('SELECT release_bounty(%1$L, %1$L)', bounty), '23514');
                ELSIF step = 'release' THEN
                    PERFORM CASE state WHEN 'disputed' THEN resolve_dispute(bounty, bounty) ELSE release_bounty(bounty, bounty) END;
                    state := 'released';
                ELSIF step = 'verify' THEN
                    UPDATE payout_accounts SET kyc_status = 'verified' WHERE id = bounty;
                    is_verified := true;
                ELSIF step = 'claim' THEN
                    is_due := state = 'released' AND is_verified AND NOT is_back AND NOT has_left;
                    PERFORM test.equal(count(*), is_due::integer, 'claimed after' || history) FROM claim_payout_jobs(9);
                    has_left := has_left OR is_due;
                ELSIF step = 'fail' AND has_left THEN
                    PERFORM finish_payout_job(id, attempts, failure => 'no', at => now() - interval '1 day', definite => true)
                    FROM payout_jobs WHERE payout_account_id = bounty;
                    has_left := false;
                ELSIF step = 'refund' THEN
                    PERFORM report_refund(payment, 'dp_' || n);
                    is_back := true;
                    state := CASE state WHEN 'released' THEN state ELSE 'refunded' END;
                END IF;
                PERFORM test.equal((SELECT status FROM bounties WHERE id = bounty), state, 'status after' || history);
            END LOOP;
            PERFORM test.equal(count(*), (is_back AND has_left)::integer, 'named after' || history)
            FROM check_returned_payments() WHERE starts_with(detail, format('payment %s ', payment));
            endings := endings || concat_ws(' ', state, is_back, has_left);
        END;
    END LOOP;
    PERFORM test.holds(endings @> '{refunded t f, released t f, released t t, released f t}', 'the run reaches each ending');
    PERFORM test.equal(count(*), 0, 'money goes back once') FROM refunds_due();
END $$;

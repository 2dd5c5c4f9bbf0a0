-- The check of status() for money that is due, but that the queues hand to no worker.

CREATE OR REPLACE FUNCTION @private@.check_withheld_payouts()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    -- The reasons are the conditions of waiting_payout_jobs.
    WITH due AS MATERIALIZED (
        SELECT j.id, greatest(j.scheduled_for, 'epoch') AS since,
               starts_with(j.last_error, 'withheld') IS TRUE OR @private@.is_unfunded_payout(j.idempotency_key) AS is_intended,
               (SELECT CASE WHEN @private@.is_unfunded_payout(j.idempotency_key) THEN 'the payment of the bounty has gone back'
                            WHEN a.status <> 'active' THEN 'the account is ' || a.status
                            WHEN a.kyc_status <> 'verified' THEN 'the account is not verified'
                            WHEN @private@.is_barred(a.profile_id, NULL) THEN 'the recipient is banned or soft-deleted' END
                FROM @schema@.payout_accounts a WHERE a.id = j.payout_account_id) AS reason
        FROM (SELECT o.* FROM @schema@.payout_jobs o
              WHERE o.status IN ('queued', 'processing') AND o.scheduled_for <= now() ORDER BY o.scheduled_for LIMIT 1000) AS j
        WHERE j.status = 'queued'
    ), withheld AS (
        SELECT d.* FROM due d WHERE d.reason IS NOT NULL
    ), overdue AS (
        SELECT format('UPDATE %s SET last_error = concat_ws('': '', ''withheld'', last_error) WHERE id = %L',
                      $name$@schema@.payout_jobs$name$, w.id)
            || @private@.sql_comment(format('This confirms that the payout should be withheld while %s.', w.reason))
        FROM withheld w WHERE NOT w.is_intended AND w.since < now() - interval '14 days' ORDER BY w.since, w.id LIMIT 1)
    SELECT $name$@schema@.payout_jobs$name$, CASE WHEN EXISTS (TABLE overdue) THEN 'warn' ELSE 'ok' END, count(*)::numeric, 'rows',
           format('%s are withheld, the oldest for %s days: %s',
                  count(*), extract(day FROM now() - min(w.since)), string_agg(DISTINCT w.reason, '; ')),
           (TABLE overdue)
    FROM withheld w HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION @private@.check_withheld_payouts() IS
    'Internal. Summarizes the withheld ones among the 1,000 oldest due payouts. Warns after 14 days, unless last_error begins with "withheld". Stable.';

CREATE OR REPLACE FUNCTION check_withheld_payments()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT * FROM @private@.check_withheld_payouts()
    UNION ALL
    SELECT * FROM @private@.check_lost_recipients()
    UNION ALL
    SELECT $name$@schema@.bounties$name$, 'ok', count(*), 'rows',
           format('%s are released, and their payout waits for a verified account', count(*)), NULL
    FROM (SELECT o.id, o.status, o.recipient_id FROM @schema@.bounties o
          WHERE o.closed_at > now() - interval '7 years' ORDER BY o.closed_at DESC LIMIT 1000) AS b
    WHERE b.status = 'released' AND b.recipient_id IS NOT NULL AND NOT @private@.has_lost_funding(b.id)
      AND (SELECT true FROM @schema@.payout_jobs j WHERE j.idempotency_key = 'bounty:' || b.id) IS NULL
    HAVING count(*) > 0
    UNION ALL
    SELECT $name$@schema@.pledges$name$, 'ok', count(*), 'rows', format('%s are due, but cannot be charged', count(*)), NULL
    FROM (SELECT o.*::@schema@.pledges AS pledge FROM @schema@.pledges o
          WHERE o.status = 'active' AND o.next_charge_at <= now() ORDER BY o.next_charge_at LIMIT 1000) AS p
    WHERE @private@.pledge_obstacle(p.pledge, now()) IS NOT NULL
    HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION check_withheld_payments() IS
    'Internal. Counts the payouts, released bounties and pledges that no worker gets, among 1,000 rows each. Stable. For community_core.status().';

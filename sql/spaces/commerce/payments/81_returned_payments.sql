-- The check of status() for payments that were refunded or charged back, although their ticket is
-- still booked or their payout was sent.

-- Finds the refunds and chargebacks that the module did not request. Those that it lists in
-- refunds_due() always have a reason.
CREATE INDEX reported_payments_unexplained_idx ON reported_payments (updated_at)
    WHERE status = 'refunded' AND reason IS NULL;

CREATE OR REPLACE FUNCTION check_returned_payments()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT bought.object, 'warn', 1::numeric, 'rows', format('payment %s has gone back, but %s', r.payment_id, bought.fault), bought.hint
    FROM @schema@.reported_payments r CROSS JOIN LATERAL (
        SELECT $name$@schema@.event_tickets $name$ || t.id,
               'its ticket is still booked; to keep the ticket after a full refund, set the reason in reported_payments',
               format('SELECT %s(%L)', $name$@schema@.cancel_ticket$name$, t.id)
                   || @private@.sql_comment(format(
                          'instead, if the refund was partial or the chargeback was won: UPDATE %s SET status = ''booked'' WHERE payment_id = %L;',
                          $name$@schema@.reported_payments$name$, r.payment_id))
        FROM @schema@.event_tickets t
        WHERE t.payment_id = r.payment_id AND t.status = 'booked' AND NOT t.attended AND t.event_end_at > now()
          AND (SELECT e.status FROM @schema@.events e WHERE e.id = t.event_id) = 'published'
        UNION ALL
        SELECT $name$@schema@.payout_jobs $name$ || j.id,
               'the payout of its bounty has already left; recover the money or write it off',
               format('UPDATE %s SET reason = ''written off'' WHERE payment_id = %L', $name$@schema@.reported_payments$name$, r.payment_id)
        FROM @schema@.bounty_transactions t JOIN @schema@.payout_jobs j ON j.idempotency_key = 'bounty:' || t.bounty_id
        WHERE t.reference = r.payment_id AND (j.status IN ('processing', 'paid') OR j.first_sent_at IS NOT NULL)
    ) AS bought (object, fault, hint)
    WHERE r.status = 'refunded' AND r.reason IS NULL
    ORDER BY r.updated_at DESC LIMIT 1000;
$$;
COMMENT ON FUNCTION check_returned_payments() IS
    'Internal. Names the tickets of coming events and the sent payouts whose payment has gone back, the latest 1,000. Stable. For community_core.status().';

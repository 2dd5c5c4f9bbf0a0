-- Payments without a result after 24 hours. Workers no longer get them, so an operator asks the
-- provider.

-- Leaves out one-time donations that were never submitted: most are abandoned checkouts.
CREATE INDEX donations_unsettled_idx ON donations (created_at)
    WHERE status = 'pending'
      AND (pledge_id IS NOT NULL OR refund_of IS NOT NULL OR first_sent_at IS NOT NULL);

CREATE OR REPLACE VIEW @private@.undecided_payments (table_name, id, provider_key, external_id,
                                                     since, if_paid, if_failed)
WITH (security_invoker) AS
    SELECT 'donations'::text, d.id, d.provider_key, d.external_id,
           coalesce(d.first_sent_at, d.created_at),
           format('SELECT %s(%L, %L)', $name$@schema@.complete_donation$name$, d.id,
                  coalesce(d.external_id, '<external_id>')),
           format('SELECT %s(%L, ''not paid'', definite => true)',
                  $name$@schema@.fail_donation$name$, d.id)
    FROM @schema@.donations d
    WHERE d.status = 'pending'
      AND (d.pledge_id IS NOT NULL OR d.refund_of IS NOT NULL OR d.first_sent_at IS NOT NULL)
    UNION ALL
    SELECT 'payout_jobs'::text, j.id, j.provider_key, j.external_id, j.first_sent_at,
           format('SELECT %s(%L, %s, %L)', $name$@schema@.finish_payout_job$name$, j.id, j.attempts,
                  coalesce(j.external_id, '<external_id>')),
           format('SELECT %s(%L, %s, failure => ''not paid'', definite => true)',
                  $name$@schema@.finish_payout_job$name$, j.id, j.attempts)
    FROM @schema@.payout_jobs j
    WHERE j.status IN ('queued', 'processing', 'dead') AND j.first_sent_at IS NOT NULL;
COMMENT ON VIEW @private@.undecided_payments IS
    'Charges, refunds and payouts without a definite result, of any age. For unsettled_payments.';

CREATE OR REPLACE FUNCTION unsettled_payments(at timestamptz DEFAULT now())
RETURNS TABLE (table_name text, id uuid, provider_key text, external_id text, since timestamptz,
               if_paid text, if_failed text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT p.* FROM @private@.undecided_payments p
    WHERE @schema@.provider_key_expiry(p.since) <= at
    ORDER BY p.since, p.id;
$$;
COMMENT ON FUNCTION unsettled_payments(timestamptz) IS
$$Returns the charges, refunds and payouts that have no definite result after 24 hours, oldest first.
Arguments:
- at: The time that counts as the present.
Returns: One row for each payment. `external_id` is set if the provider has accepted it. `if_paid` and `if_failed` are the statements that
settle it.
Errors: None.
Example:
-- As the service:
SELECT amount FROM claim_payout_jobs(1);
SELECT table_name, external_id FROM unsettled_payments(now() + interval '2 days') ORDER BY 1;$$;
GRANT EXECUTE ON FUNCTION unsettled_payments(timestamptz) TO service_role;

CREATE OR REPLACE FUNCTION check_unsettled_payments()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH unsettled AS NOT MATERIALIZED (
        SELECT p.* FROM @private@.undecided_payments p WHERE @schema@.provider_key_expiry(p.since) <= now())
    SELECT $name$@schema@.$name$ || t.name, CASE WHEN overdue.hint IS NULL THEN 'ok' ELSE 'warn' END, counted.payments::numeric, 'rows',
           format('%s have an unknown outcome after 24 hours, %s of them with the provider; see %s',
                  counted.payments, counted.submitted, $name$@schema@.unsettled_payments()$name$), overdue.hint
    FROM (VALUES ('donations'), ('payout_jobs')) AS t (name)
    CROSS JOIN LATERAL (
        SELECT count(*), count(p.external_id) FROM (SELECT u.external_id FROM unsettled u WHERE u.table_name = t.name LIMIT 1000) AS p
    ) AS counted (payments, submitted)
    -- A direct debit normally stays with the provider for days.
    LEFT JOIN LATERAL (
        SELECT $name$SELECT * FROM @schema@.unsettled_payments()$name$
            || @private@.sql_comment(format('if the provider shows the key %s as paid: %s;', u.provider_key, u.if_paid))
            || @private@.sql_comment(format('if it was not paid: %s;', u.if_failed))
        FROM unsettled u
        WHERE u.table_name = t.name AND (u.external_id IS NULL OR u.since < now() - interval '14 days') LIMIT 1
    ) AS overdue (hint) ON true
    WHERE counted.payments > 0 ORDER BY t.name;
$$;
COMMENT ON FUNCTION check_unsettled_payments() IS
    'Summarizes unsettled_payments by table. Counting ends at 1,000. Stable. For community_core.status().';

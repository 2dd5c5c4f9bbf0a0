-- The queue of pledges. claim_due_pledges creates a donation for the current period of each due
-- pledge that can still be charged.

CREATE OR REPLACE FUNCTION @private@.pledge_obstacle(pledge pledges, at timestamptz) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    PERFORM FROM @schema@.payment_methods m
    WHERE m.id = pledge.payment_method_id AND m.status = 'active' AND (m.expires_at IS NULL OR m.expires_at > at);
    RETURN coalesce(@private@.money_obstacle(pledge.profile_id, pledge.target_type, pledge.target_id),
                    CASE WHEN pledge.amount >= 1e12 THEN 'amount' WHEN NOT FOUND THEN 'payment_method' END);
END;
$$;
COMMENT ON FUNCTION @private@.pledge_obstacle(pledges, timestamptz) IS
    'Internal. Returns why a pledge cannot be charged at a time, as pledges.obstacle names it, or NULL. Stable.';

CREATE OR REPLACE VIEW @private@.waiting_pledges WITH (security_invoker) AS
    SELECT p.id, p.next_charge_at AS due_at, p.payment_method_id FROM pledges p
    WHERE p.status = 'active'
      AND @private@.pledge_obstacle(p.*, greatest(p.next_charge_at, now())) IS NULL;
COMMENT ON VIEW @private@.waiting_pledges IS 'Pledges that a worker can charge from due_at on.';

CREATE OR REPLACE FUNCTION @private@.charge_pledge(pledge pledges, at timestamptz,
                                                   lease timestamptz, fee numeric)
RETURNS SETOF donations
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    new_id  CONSTANT uuid := community_core.uuid_v7();
    present int := pledge.period;
BEGIN
    WHILE isfinite(at) AND @schema@.period_start(pledge.starts_at, pledge.interval, present + 1) <= at LOOP
        present := present + 1;
    END LOOP;
    UPDATE @schema@.pledges p SET period = present + 1, obstacle = NULL WHERE p.id = pledge.id;
    RETURN QUERY
    INSERT INTO @schema@.donations AS d
        (profile_id, target_type, target_id, amount, currency, donor_covers_fees, is_recurring, pledge_id,
         period_start, available_at, first_sent_at, id, idempotency_key, fee_amount)
    VALUES (pledge.profile_id, pledge.target_type, pledge.target_id, pledge.amount, pledge.currency, pledge.donor_covers_fees,
            true, pledge.id, @schema@.period_start(pledge.starts_at, pledge.interval, present), lease, at, new_id, new_id, fee)
    ON CONFLICT (pledge_id, period_start) DO NOTHING RETURNING d.*;
END;
$$;
COMMENT ON FUNCTION @private@.charge_pledge(pledges, timestamptz, timestamptz, numeric) IS
    'Internal. Skips the missed periods of a locked pledge, and returns the new donation of the present one. Volatile.';

CREATE OR REPLACE FUNCTION claim_due_pledges(
    how_many int, at timestamptz DEFAULT now(), fee_rate numeric DEFAULT 0,
    fixed_fees jsonb DEFAULT '{}')
RETURNS SETOF donations
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    lease   CONSTANT timestamptz := at + pg_catalog.make_interval(secs => community_core.spaces_setting('charge_lease'));
    claimed int := 0;
    held    int;
    due     @schema@.pledges;
    reason  text;
BEGIN
    PERFORM @private@.require_confirmed_rows();
    IF jsonb_typeof(fixed_fees) = 'object' THEN
        -- Prefers the exact spelling of a currency: it sorts last, and jsonb keeps the last value of a key.
        SELECT jsonb_object_agg(coalesce(code, f.key), f.value ORDER BY f.key = code) INTO fixed_fees
        FROM jsonb_each(fixed_fees) f, community_core.clean_value('currency', f.key) AS code;
    END IF;
    IF jsonb_typeof(fixed_fees) <> 'object' OR EXISTS (SELECT FROM jsonb_object_keys(fixed_fees) c WHERE @schema@.currency_decimals(c) IS NULL) THEN
        RAISE EXCEPTION 'fixed_fees must be an object with currencies as keys, not %', fixed_fees
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Write it as {"EUR": 0.25, "USD": 0.30}.';
    END IF;
    -- A pledge that cannot be charged is noted once. The next pledge takes its place.
    LOOP
        held := 0;
        FOR due IN
            SELECT p.* FROM @schema@.pledges p
            WHERE p.status = 'active' AND p.next_charge_at <= at
              AND (p.obstacle IS NULL OR p.obstacle IS DISTINCT FROM @private@.pledge_obstacle(p.*, at))
            ORDER BY p.next_charge_at, p.id LIMIT how_many - claimed FOR NO KEY UPDATE SKIP LOCKED
        LOOP
            reason := @private@.pledge_obstacle(due, at);
            IF reason IS NULL THEN
                RETURN QUERY SELECT d.* FROM @private@.charge_pledge(due, at, lease,
                    CASE WHEN due.donor_covers_fees THEN @schema@.donation_fee(due.amount, due.currency, coalesce(fee_rate, 0),
                        coalesce((fixed_fees ->> due.currency)::numeric, 0), true) ELSE 0 END) d;
                claimed := claimed + FOUND::int;
            ELSE
                UPDATE @schema@.pledges p SET obstacle = reason, status = CASE reason WHEN 'target_gone' THEN 'cancelled' ELSE p.status END
                WHERE p.id = due.id;
                held := held + FOUND::int;
            END IF;
        END LOOP;
        EXIT WHEN held = 0;
    END LOOP;
    -- A donation that is not handed out again may have been charged, so it stays pending for unsettled_payments.
    RETURN QUERY
    UPDATE @schema@.donations d SET available_at = lease, first_sent_at = coalesce(d.first_sent_at, d.created_at)
    WHERE d.id IN (
        SELECT s.id FROM @schema@.donations s
        WHERE s.status = 'pending' AND s.pledge_id IS NOT NULL AND s.available_at <= at
          AND s.external_id IS NULL AND at < @schema@.provider_key_expiry(coalesce(s.first_sent_at, s.created_at))
          AND (SELECT p.status = 'active' AND @private@.pledge_obstacle(p.*, at) IS NULL FROM @schema@.pledges p WHERE p.id = s.pledge_id)
        ORDER BY s.available_at, s.id LIMIT how_many - claimed FOR NO KEY UPDATE SKIP LOCKED)
    RETURNING d.*;
END;
$$;
COMMENT ON FUNCTION claim_due_pledges(int, timestamptz, numeric, jsonb) IS
$$Claims the due charges of pledges for a worker, so that no other worker gets them.

It returns a pending donation for the present period of each due pledge; missed periods are not charged. Then it returns donations that were
not finished within `spaces_charge_lease` seconds, unless they are submitted or were first claimed 24 hours ago.

Charge `charged_amount` with `provider_key` as the idempotency key. Then call `complete_donation`, `fail_donation` or `submit_donation`.

A pledge waits while its payment method, payer or target is unavailable, and is cancelled if its target is gone. Its donor is notified.
Arguments:
- how_many: The most rows to return.
- at: The time that counts as the present.
- fee_rate: The provider's expected share, which is added if the donor covers the fees.
- fixed_fees: The expected fixed fee by currency, such as `{"EUR": 0.25}`. It is added in the same case.
Errors:
- 2201W: `how_many` is negative.
- 22023: A fee is not valid.
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT charged_amount, currency, status FROM claim_due_pledges(100);$$;
GRANT EXECUTE ON FUNCTION claim_due_pledges(int, timestamptz, numeric, jsonb) TO service_role;

-- Functions that complete and refund donations, and the totals of each target.

CREATE OR REPLACE FUNCTION donation_fee(
    amount numeric, currency text, rate numeric, fixed_fee numeric, donor_covers_fees boolean)
RETURNS numeric
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    currency := coalesce(community_core.clean_value('currency', currency), currency);
    -- NaN is greater than infinity.
    IF NOT @schema@.fits_currency(amount, currency) OR amount <= 0 OR fixed_fee < 0 OR rate < 0 OR rate >= 1
       OR greatest(amount, fixed_fee) >= 'Infinity' THEN
        RAISE EXCEPTION 'there is no fee of % and % on % %', rate, fixed_fee, amount, currency
            USING ERRCODE = 'invalid_parameter_value',
                  HINT = 'rate is from 0 to less than 1, fixed_fee 0 or more, amount more than 0 with the decimals of its currency.';
    END IF;
    -- A fee that the donor covers is itself charged, and so has its own fee in it.
    RETURN @schema@.round_half_even(amount * rate + fixed_fee, @schema@.currency_decimals(currency),
                                    CASE WHEN donor_covers_fees THEN 1 - rate ELSE 1 END);
END;
$$;
COMMENT ON FUNCTION donation_fee(numeric, text, numeric, numeric, boolean) IS
$$Returns the fee on a donation, rounded half to even to the decimals of its currency.
Arguments:
- amount: The donated amount.
- currency: The currency, as a code of ISO 4217.
- rate: The provider's share of the charged amount, such as 0.029 for 2.9 %.
- fixed_fee: The provider's additional fee, in the same currency.
- donor_covers_fees: If true, the fee is `(amount * rate + fixed_fee) / (1 - rate)`, so that the target gets the whole amount.
Errors:
- 22023: The amount is not positive or does not fit its currency, the fixed fee is negative, or the rate is negative or at least 1.
Example:
-- As a guest:
SELECT donation_fee(100, 'USD', 0.029, 0.30, donor_covers_fees => true);$$;
GRANT EXECUTE ON FUNCTION donation_fee(numeric, text, numeric, numeric, boolean)
    TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION lock_donation(donation_id uuid) RETURNS donations
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    donation @schema@.donations;
BEGIN
    SELECT d.* INTO donation FROM @schema@.donations d WHERE d.id = donation_id FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'donation % is not there', donation_id
            USING ERRCODE = 'check_violation', HINT = 'Give the id of a row of donations.';
    END IF;
    RETURN donation;
END;
$$;
COMMENT ON FUNCTION lock_donation(uuid) IS
    'Locks and returns a donation, or raises 23514. For the functions that record a result.';

CREATE OR REPLACE FUNCTION submit_donation(donation_id uuid, external_id text) RETURNS donations
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    donation @schema@.donations := @schema@.lock_donation(donation_id);
BEGIN
    IF external_id IS NULL THEN
        RAISE EXCEPTION 'donation % is submitted without an external_id', donation_id
            USING ERRCODE = 'null_value_not_allowed', HINT = 'Give the provider''s id of the payment.';
    ELSIF donation.status <> 'pending' THEN
        -- The provider's webhook was faster than the worker.
        RETURN donation;
    ELSIF donation.external_id <> external_id THEN
        RAISE EXCEPTION 'donation % is with the provider as %, not %', donation_id, donation.external_id, external_id
            USING ERRCODE = 'check_violation', HINT = 'Cancel one of the two payments at the provider.';
    END IF;
    UPDATE @schema@.donations d SET external_id = submit_donation.external_id, first_sent_at = coalesce(d.first_sent_at, now())
    WHERE d.id = donation_id RETURNING d.* INTO donation;
    RETURN donation;
END;
$$;
COMMENT ON FUNCTION submit_donation(uuid, text) IS
$$Records that the provider has accepted a donation or refund and decides later, as with a direct debit.

The donation stays pending and is not claimed again. A settled donation stays as it is. The call returns the row.
Arguments:
- donation_id: The donation or refund, by its id in `donations`.
- external_id: The provider's id of the payment.
Errors:
- 22004: `external_id` is NULL.
- 23505: Another donation has that `external_id`.
- 23514: The donation does not exist, or has another `external_id`.
Example:
-- As the service:
SELECT status, external_id FROM submit_donation(:'donation', 'pi_1');$$;

CREATE OR REPLACE FUNCTION complete_donation(
    donation_id uuid, external_id text, fee_amount numeric DEFAULT NULL,
    receipt_url text DEFAULT NULL)
RETURNS donations
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    donation @schema@.donations := @schema@.lock_donation(donation_id);
    payment  CONSTANT text := coalesce(external_id, donation.external_id);
    fee      CONSTANT numeric := coalesce(fee_amount, donation.fee_amount);
    receipt  CONSTANT text := coalesce(receipt_url, donation.receipt_url);
BEGIN
    IF donation.status = 'completed' AND donation.external_id <> payment THEN
        RAISE EXCEPTION 'donation % is completed as %, not %', donation_id, donation.external_id, payment
            USING ERRCODE = 'check_violation', HINT = 'Check at the provider whether it was paid twice.';
    ELSIF donation.status = 'failed' AND donation.refund_of IS NOT NULL AND donation.external_id = payment THEN
        -- A refund's failure is final at the provider, so this report is the older one.
        RAISE EXCEPTION 'refund % has failed as %', donation_id, payment
            USING ERRCODE = 'check_violation', HINT = 'Begin another refund with refund_donation.';
    ELSIF (donation.status, donation.external_id, donation.fee_amount, donation.receipt_url)
          IS DISTINCT FROM ('completed', payment, fee, receipt) THEN
        UPDATE @schema@.donations d
        SET status = 'completed', failure = NULL, external_id = payment, fee_amount = fee, receipt_url = receipt,
            revision = d.revision + (d.status <> 'pending')::int
        WHERE d.id = donation_id RETURNING d.* INTO donation;
    END IF;
    RETURN donation;
END;
$$;
COMMENT ON FUNCTION complete_donation(uuid, text, numeric, text) IS
$$Records that a donation or refund has succeeded, even after it was declined, and returns its row.

Call it again when the fee or the receipt arrives. If the row already has an estimate of the fee, the real fee does not change
`charged_amount`.
Arguments:
- donation_id: The donation or refund, by its id in `donations`.
- external_id: The provider's id of the payment. NULL keeps the stored value.
- fee_amount: The provider's fee, also for a refund or a chargeback. NULL keeps the stored value.
- receipt_url: The https address of the receipt. NULL keeps the stored value.
Errors:
- 23505: Another donation has that `external_id`.
- 23514: The donation does not exist or is completed with another `external_id`, the fee exceeds the charge, or the refund has failed or
  exceeds what is left.
Example:
-- As the service:
SELECT status, received_amount FROM complete_donation(:'donation', 'ch_1', 0.80);$$;

CREATE OR REPLACE FUNCTION fail_donation(donation_id uuid, failure text,
                                         definite boolean DEFAULT false) RETURNS donations
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    donation  @schema@.donations := @schema@.lock_donation(donation_id);
    -- A repeated report keeps the new key, which a retry may be using.
    needs_key CONSTANT boolean := definite AND (
        donation.status <> 'failed' OR donation.provider_key = coalesce(donation.idempotency_key, donation.id::text));
BEGIN
    IF donation.status = 'completed' AND donation.refund_of IS NULL THEN
        -- The report of a declined attempt can arrive after that of the successful one.
        RAISE EXCEPTION 'donation % is completed', donation_id
            USING ERRCODE = 'check_violation', HINT = 'If the money went back, record that with refund_donation.';
    ELSIF donation.status = 'completed' AND definite IS NOT TRUE THEN
        RAISE EXCEPTION 'refund % is completed, and a failure that is not definite cannot undo that', donation_id
            USING ERRCODE = 'check_violation', HINT = 'If the provider says that the refund has failed, pass definite => true.';
    ELSIF donation.status <> 'failed' OR needs_key THEN
        IF failure IS NULL THEN
            RAISE EXCEPTION 'donation % fails without a reason', donation_id
                USING ERRCODE = 'check_violation', HINT = 'Give the provider''s reason as failure.';
        END IF;
        UPDATE @schema@.donations d
        SET status = 'failed', failure = fail_donation.failure, receipt_url = NULL,
            provider_key = CASE WHEN needs_key THEN gen_random_uuid()::text ELSE d.provider_key END,
            revision = d.revision + (d.status <> 'pending')::int
        WHERE d.id = donation_id RETURNING d.* INTO donation;
    END IF;
    RETURN donation;
END;
$$;
COMMENT ON FUNCTION fail_donation(uuid, text, boolean) IS
$$Records that a pending donation or refund has failed, or that a completed refund came back, and returns its row.

A failed donation is not claimed again. The amount of a failed refund can be refunded again. A second call is no error.
Arguments:
- donation_id: The donation or refund, by its id in `donations`.
- failure: The reason.
- definite: True if the provider says that no money moved. The row then gets a new `provider_key` for another attempt by the application.
Errors:
- 23514: The donation does not exist or is a completed charge, the refund is completed and the failure is not definite, or the reason is
  missing.
Example:
-- As the service:
SELECT status, failure FROM fail_donation(:'donation', 'card_declined');$$;

CREATE OR REPLACE FUNCTION refund_donation(donation_id uuid, idempotency_key text,
                                           amount numeric DEFAULT NULL)
RETURNS donations
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    original @schema@.donations;
    refund   @schema@.donations;
BEGIN
    IF idempotency_key IS NULL THEN
        RAISE EXCEPTION 'a refund of donation % needs an idempotency key', donation_id
            USING ERRCODE = 'null_value_not_allowed', HINT = 'Give a key that a retry sends again.';
    END IF;
    SELECT d.* INTO original FROM @schema@.donations d WHERE d.id = donation_id FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no donation %', donation_id
            USING ERRCODE = 'check_violation', HINT = 'Only what was paid is given back.';
    END IF;
    SELECT d.* INTO refund FROM @schema@.donations d WHERE d.idempotency_key = refund_donation.idempotency_key;
    IF FOUND THEN
        IF refund.refund_of IS DISTINCT FROM donation_id OR refund.amount <> refund_donation.amount THEN
            RAISE EXCEPTION 'refund % exists already with other content', refund_donation.idempotency_key
                USING ERRCODE = 'unique_violation', HINT = 'A retry is for the same donation and amount.';
        END IF;
        RETURN refund;
    END IF;
    INSERT INTO @schema@.donations AS d (refund_of, amount, currency, target_type, target_id, idempotency_key)
    VALUES (donation_id, coalesce(refund_donation.amount, original.charged_amount - original.refunded_amount),
            original.currency, original.target_type, original.target_id, refund_donation.idempotency_key)
    RETURNING d.* INTO refund;
    RETURN refund;
END;
$$;
COMMENT ON FUNCTION refund_donation(uuid, text, numeric) IS
$$Begins the refund of a donation, and returns the refund's pending row.

The amount cannot be refunded again from now on. When the provider has answered, call `complete_donation` or `fail_donation` with the
refund's id.
Arguments:
- donation_id: The donation to refund.
- idempotency_key: A key of your choice. A retry with the same key returns the same row.
- amount: The amount to refund. NULL means all that is left.
Errors:
- 22004: The key is NULL.
- 23505: The key is stored with another donation or amount.
- 23514: The donation does not exist or was not paid, or the amount exceeds what is left.
Example:
-- As the service:
SELECT status, amount FROM refund_donation(:'paid_donation', 'ticket-7', 10);$$;

GRANT EXECUTE
    ON FUNCTION complete_donation(uuid, text, numeric, text), fail_donation(uuid, text, boolean),
    submit_donation(uuid, text), refund_donation(uuid, text, numeric) TO service_role;

CREATE OR REPLACE FUNCTION donation_totals(target_type text, target_id uuid)
RETURNS TABLE (currency text, donations bigint, given numeric, fees numeric, refunded numeric,
               received numeric)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    IF NOT @schema@.is_staff()
       AND (donation_totals.target_type = 'profile' AND donation_totals.target_id = auth.uid()) IS NOT TRUE
       AND NOT coalesce((SELECT t.space_id FROM @schema@.money_target_space(
                             donation_totals.target_type, donation_totals.target_id) t)
                        IN (SELECT @schema@.moderated_space_ids()), false) THEN
        RAISE EXCEPTION 'the donations to % % are not yours to see', donation_totals.target_type, donation_totals.target_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask a moderator of the space.';
    END IF;
    RETURN QUERY
    SELECT d.currency,
           pg_catalog.count(*) FILTER (WHERE d.refund_of IS NULL),
           coalesce(pg_catalog.sum(d.amount) FILTER (WHERE d.refund_of IS NULL), 0),
           coalesce(pg_catalog.sum(d.fee_amount), 0),
           coalesce(pg_catalog.sum(d.amount) FILTER (WHERE d.refund_of IS NOT NULL), 0),
           pg_catalog.sum(CASE WHEN d.refund_of IS NULL THEN d.received_amount ELSE -d.received_amount END)
    FROM @schema@.donations d
    WHERE d.target_type = donation_totals.target_type AND d.target_id = donation_totals.target_id
      AND d.status = 'completed'
    GROUP BY d.currency ORDER BY d.currency;
END;
$$;
COMMENT ON FUNCTION donation_totals(text, uuid) IS
$$Returns the totals of a target's completed donations and refunds, by currency.

It names no donor.
Arguments:
- target_type: `space`, `profile`, `post`, `event` or `workshop`.
- target_id: The id of that target.
Returns: One row for each currency: the number of donations, the amount given, the fees, the refunds, and the rest that the target received.
Errors:
- 42501: The caller is not staff, a moderator of the target's space, or the person who is the target.
Example:
-- As Ada:
SELECT * FROM donation_totals('space', :'space');$$;
GRANT EXECUTE ON FUNCTION donation_totals(text, uuid) TO authenticated, service_role;

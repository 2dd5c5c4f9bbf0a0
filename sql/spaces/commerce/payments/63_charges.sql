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
    'Returns the exact fee on a donation, rounded half to even to the decimals of its currency. rate: the share of the charged amount, 0.029 for 2.9 %; fixed_fee: an additional amount in the same currency. If the donor covers the fees, the fee is (amount * rate + fixed_fee) / (1 - rate), so that the target gets amount. NULL gives NULL. Immutable. Errors: 22023. Example: SELECT donation_fee(100, ''USD'', 0.029, 0.30, true)';
GRANT EXECUTE ON FUNCTION donation_fee(numeric, text, numeric, numeric, boolean) TO anon, authenticated, service_role;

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
COMMENT ON FUNCTION lock_donation(uuid) IS 'Locks and returns a donation, or raises 23514. For the functions that record a result.';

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
    'Records that the provider has accepted a donation or refund and decides later, as with a direct debit. It stays pending and is not claimed again. external_id: the provider''s id. Returns the row; a settled one stays as it is. Volatile. Errors: 22004, 23505 another donation has that external_id, 23514 it has another external_id or is not there. Example: SELECT status FROM submit_donation(''018f0000-0000-7000-8000-000000000001'', ''pi_1'')';

CREATE OR REPLACE FUNCTION complete_donation(
    donation_id uuid, external_id text, fee_amount numeric DEFAULT NULL, receipt_url text DEFAULT NULL)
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
    'Records that a donation or refund has succeeded, also after it was declined. Call it again when the fee or the receipt arrives. external_id: the provider''s id; fee_amount: the provider''s fee, also that of a refund or a chargeback; receipt_url: the https address of the receipt. NULL keeps the stored value. Returns the row. Volatile. Errors: 23505 another donation has that external_id; 23514 the fee is more than the charge, it is completed with another external_id, this refund has failed or exceeds what is left, or it is not there. Example: SELECT status FROM complete_donation(''018f0000-0000-7000-8000-000000000001'', ''ch_1'', 3.20)';

CREATE OR REPLACE FUNCTION fail_donation(donation_id uuid, failure text, definite boolean DEFAULT false) RETURNS donations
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
    ELSIF donation.status <> 'failed' OR needs_key THEN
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
    'Records that a pending donation or refund has failed, or that a completed refund came back. failure: why; definite: the provider says that no money moved, so the row gets a new provider_key for one more attempt by the application. A failed donation is not claimed again. The amount of a failed refund can be refunded again. Returns the row, also where it has failed already. Volatile. Errors: 23514 no failure given, it is a completed charge, or it is not there. Example: SELECT status FROM fail_donation(''018f0000-0000-7000-8000-000000000001'', ''card_declined'')';

CREATE OR REPLACE FUNCTION refund_donation(donation_id uuid, idempotency_key text, amount numeric DEFAULT NULL)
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
    'Begins a refund: adds a pending row, to be completed or failed after the provider has answered. It counts against the rest from now on. idempotency_key: a retry with the same key returns the same row; amount: NULL for all that is left. Volatile. Errors: 22004, 23505 the key exists with other content, 23514 more than is left, 23514 it was not paid. Example: SELECT amount FROM refund_donation(''018f0000-0000-7000-8000-000000000001'', ''ticket-7'', 10)';

GRANT EXECUTE ON FUNCTION complete_donation(uuid, text, numeric, text), fail_donation(uuid, text, boolean), submit_donation(uuid, text),
    refund_donation(uuid, text, numeric) TO service_role;

CREATE OR REPLACE FUNCTION donation_totals(target_type text, target_id uuid)
RETURNS TABLE (currency text, donations bigint, given numeric, fees numeric, refunded numeric, received numeric)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    IF NOT @schema@.is_staff()
       AND NOT (donation_totals.target_type = 'profile' AND donation_totals.target_id = auth.uid())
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
    'Returns the totals of a target by currency: the number of donations, the amount given, the fees, the refunds and the rest. Counts only completed donations and refunds, and names no donor. For moderators of the target''s space, for the person that is the target, and for staff. Stable. Errors: 42501. Example: SELECT currency, received FROM donation_totals(''space'', ''018f0000-0000-7000-8000-000000000001'')';
GRANT EXECUTE ON FUNCTION donation_totals(text, uuid) TO authenticated, service_role;

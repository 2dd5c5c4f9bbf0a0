-- The function with which the server reports a refund or chargeback for a ticket or bounty.

CREATE OR REPLACE FUNCTION report_refund(payment_id text, refund_id text,
                                         fee_amount numeric DEFAULT NULL,
                                         amount numeric DEFAULT NULL) RETURNS reported_payments
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    event   @schema@.events;
    bounty  @schema@.bounties;
    before  @schema@.reported_payments;
    payment @schema@.reported_payments;
BEGIN
    -- Locks the event or bounty before the payment, as report_ticket_payment and report_bounty_payment do. A cancellation or
    -- release at the same time comes wholly before or after.
    SELECT e.* INTO event FROM @schema@.events e
    WHERE e.id = (SELECT t.event_id FROM @schema@.event_tickets t WHERE t.payment_id = payment_id) FOR NO KEY UPDATE;
    SELECT b.* INTO bounty FROM @schema@.bounty_transactions t, @schema@.lock_bounty(t.bounty_id) b WHERE t.reference = payment_id AND t.number = 1;
    -- fund_bounty and pay_ticket store a payment only with the thing that it bought.
    INSERT INTO @schema@.reported_payments (payment_id, target_type, target_id, amount, currency)
    SELECT payment_id, 'bounty', bounty.id, bounty.amount, bounty.currency WHERE bounty.id IS NOT NULL
    UNION ALL
    SELECT payment_id, 'ticket', t.id, t.price, t.currency FROM @schema@.event_tickets t WHERE t.payment_id = payment_id
    ON CONFLICT DO NOTHING;

    SELECT r.* INTO before FROM @schema@.reported_payments r WHERE r.payment_id = payment_id FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'payment % was not reported', payment_id
            USING ERRCODE = 'check_violation', HINT = 'Report it first, with report_ticket_payment or report_bounty_payment.';
    -- An amount in cents would otherwise turn a partial refund into a full one.
    ELSIF amount IS NOT NULL AND (amount BETWEEN 0 AND before.amount AND @schema@.fits_currency(amount, before.currency)) IS NOT TRUE THEN
        RAISE EXCEPTION '% is not a part of payment %, which is %', amount, payment_id,
                        coalesce(trim_scale(before.amount) || ' ' || before.currency, 'of an unknown amount')
            USING ERRCODE = 'check_violation', HINT = 'Pass the total refunded so far in the unit of the price, or no amount for a full refund.';
    -- This may be the late fee of the partial refund, or the refund of the rest.
    ELSIF refund_id IS NULL AND amount IS NULL AND fee_amount IS NOT NULL
          AND before.partly_refunded > 0 AND before.refund_id IS NULL AND before.status <> 'refunded' THEN
        RAISE EXCEPTION 'payment % is partly refunded, and a fee alone does not say whether the rest has gone back', payment_id
            USING ERRCODE = 'check_violation', HINT = 'Pass the total refunded so far as amount.';
    END IF;

    -- A second report of a partial refund may bring only its fee.
    IF coalesce(amount < before.amount, refund_id = ANY (before.partial_refund_ids)) THEN
        UPDATE @schema@.reported_payments r
        SET partly_refunded = greatest(r.partly_refunded, amount), refund_fee = coalesce(fee_amount, r.refund_fee),
            partial_refund_ids = array_remove(array_remove(r.partial_refund_ids, refund_id) || refund_id, NULL)
        WHERE r.payment_id = payment_id RETURNING r.* INTO payment;
        RETURN payment;
    END IF;

    -- If this refund has failed or this chargeback was won, the server has reset the status. A late report must not undo that.
    UPDATE @schema@.reported_payments r
    SET status = CASE WHEN r.refund_id = coalesce(refund_id, r.refund_id) THEN r.status ELSE 'refunded' END,
        refund_id = coalesce(refund_id, r.refund_id), refund_fee = coalesce(fee_amount, r.refund_fee)
    WHERE r.payment_id = payment_id RETURNING r.* INTO payment;
    IF payment.status = 'refunded' AND bounty.status IN ('funded', 'disputed') THEN
        PERFORM @schema@.enter_transaction(bounty, 'refunded', NULL, 'sponsor', 'refund:' || bounty.id);
    -- A repeated report spares a ticket that the server has booked again.
    ELSIF payment.status = 'refunded' AND before.status <> 'refunded' AND event.status <> 'completed' AND event.end_at > now() THEN
        UPDATE @schema@.event_tickets t SET status = 'cancelled', reserved_until = NULL
        WHERE t.payment_id = payment_id AND t.status <> 'cancelled' AND NOT t.attended;
    END IF;
    RETURN payment;
END;
$$;
COMMENT ON FUNCTION report_refund(text, text, numeric, numeric) IS
$$Records a refund or chargeback of the payment for a ticket or bounty, and returns the payment.

A partial refund only lowers what `refunds_due` shows. Once all has gone back, the payment leaves that list, its unused ticket of a coming
event is cancelled, and its funded or disputed bounty becomes `refunded`. The payout of a released bounty is no longer claimed, and
`status()` reports one that has already left.

Call the function again when the fee arrives. A call without `amount` for a stored `refund_id` changes only the fee, so a late report does
not undo the `status` that you set after a failed refund or a won chargeback.
Arguments:
- payment_id: The provider's id of the payment.
- refund_id: The provider's id of the refund. NULL keeps the stored value.
- fee_amount: The provider's fees for the refunds of this payment. NULL keeps the stored value.
- amount: The total that has been refunded so far. A late report never lowers it. NULL means all.
Errors:
- 23514: The payment is unknown, the amount exceeds it, the amount or the fee is not valid, or a fee follows a partial refund with neither
  `refund_id` nor `amount`.
Example:
-- As the service:
SELECT status, partly_refunded FROM report_refund('pi_ticket', 're_1', amount => 5);
SELECT status FROM report_refund('pi_ticket', 're_2');$$;
GRANT EXECUTE ON FUNCTION report_refund(text, text, numeric, numeric) TO service_role;

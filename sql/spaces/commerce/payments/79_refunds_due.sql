-- Payments for tickets and bounties that the server has reported, and the list of those that must
-- be refunded.

CREATE TABLE reported_payments (
    payment_id    text          NOT NULL,
    target_type   text          NOT NULL,
    target_id     uuid          NOT NULL,
    amount        numeric(20,4),
    currency      text,
    status        text          NOT NULL DEFAULT 'booked',
    reason        text,
    refund_id     text,
    refund_fee    numeric(20,4) NOT NULL DEFAULT 0,
    created_at    timestamptz   NOT NULL DEFAULT now(),
    updated_at    timestamptz   NOT NULL DEFAULT now(),
    CONSTRAINT reported_payments_pkey PRIMARY KEY (payment_id),
    CONSTRAINT reported_payments_payment_id_check CHECK (char_length(payment_id) BETWEEN 1 AND 255),
    CONSTRAINT reported_payments_target_type_check CHECK (target_type IN ('ticket', 'bounty')),
    CONSTRAINT reported_payments_status_check
        CHECK (status IN ('booked', 'refund_due', 'refunded')),
    CONSTRAINT reported_payments_refund_fee_check
        CHECK (refund_fee >= 0 AND (currency IS NULL OR fits_currency(refund_fee, currency)))
);
COMMENT ON TABLE reported_payments IS
    'Payments that report_ticket_payment, report_bounty_payment and report_refund have recorded. It has no foreign keys, so that a refund outlives its ticket and event. For the service.';
COMMENT ON COLUMN reported_payments.payment_id IS 'The payment provider''s id of the payment.';
COMMENT ON COLUMN reported_payments.amount IS
    'The price of the ticket or the amount of the bounty; NULL if the target was not there.';
COMMENT ON COLUMN reported_payments.status IS
    'One of: booked, if the payment paid for its ticket or bounty; refund_due, if your server must refund it; refunded, after report_refund.';
COMMENT ON COLUMN reported_payments.reason IS
    'The reason why the payment must be or was refunded. Setting it clears the warning payment_gone of status().';
COMMENT ON COLUMN reported_payments.refund_fee IS
    'The provider''s fee for the refund or the chargeback.';
SELECT community_core.create_value_rules('reported_payments',
    '{"amount": "finite", "refund_fee": "finite"}',
    checks => '{"reported_payments_payment_id_check": "payment_id must have 1 to 255 characters",
                "reported_payments_refund_fee_check": "refund_fee must be 0 or more, with no more decimals than its currency has"}');
CREATE INDEX reported_payments_due_idx ON reported_payments (updated_at)
    WHERE status = 'refund_due';
CREATE INDEX reported_payments_updated_at_idx ON reported_payments (updated_at);
CREATE OR REPLACE TRIGGER reported_payments_bar_card_numbers
    BEFORE INSERT OR UPDATE ON reported_payments FOR EACH ROW
    EXECUTE FUNCTION refuse_card_numbers();
SELECT community_core.create_retention_policy('reported_payments', 'updated_at', '7 years',
    'delete', condition => 'status <> ''refund_due''')
WHERE NOT community_core.has_retention_policy('reported_payments', 'delete_updated_at');

CREATE OR REPLACE FUNCTION @private@.record_payment(payment text, kind text, target uuid,
                                                    price numeric, unit text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    IF payment IS NULL OR target IS NULL THEN
        RAISE EXCEPTION 'a payment needs a payment_id and a %_id', kind
            USING ERRCODE = 'null_value_not_allowed', HINT = 'Pass both ids from the provider''s report.';
    END IF;
    INSERT INTO @schema@.reported_payments (payment_id, target_type, target_id, amount, currency)
    VALUES (payment, kind, target, price, unit) ON CONFLICT DO NOTHING;
    IF EXISTS (SELECT FROM @schema@.reported_payments r WHERE r.payment_id = payment AND r.target_id <> target)
       OR (FOUND AND (EXISTS (SELECT FROM @schema@.event_tickets t WHERE t.payment_id = payment AND t.id <> target)
                      OR EXISTS (SELECT FROM @schema@.bounty_transactions t WHERE t.reference = payment AND t.bounty_id <> target))) THEN
        RAISE EXCEPTION 'payment % is not for % %', payment, kind, target
            USING ERRCODE = 'unique_violation', HINT = 'Report each payment for one ticket or one bounty.';
    END IF;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION @private@.record_payment(text, text, uuid, numeric, text) IS
    'Internal. Adds a row to reported_payments, and returns false if it was there. Volatile. Errors: 22004, 23505 the payment has another target.';

CREATE OR REPLACE FUNCTION @private@.list_refund(payment text, why text) RETURNS reported_payments
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    UPDATE @schema@.reported_payments r SET status = 'refund_due', reason = why
    WHERE r.payment_id = payment AND r.status = 'booked' AND why IS NOT NULL;
    RETURN (SELECT r.*::@schema@.reported_payments FROM @schema@.reported_payments r WHERE r.payment_id = payment);
END;
$$;
COMMENT ON FUNCTION @private@.list_refund(text, text) IS
    'Internal. Lists a reported payment as due to go back, unless the reason is NULL, and returns its row. Volatile.';

CREATE OR REPLACE FUNCTION @private@.follow_lost_purchase() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_TABLE_NAME = 'event_tickets' THEN
        PERFORM @private@.list_refund(OLD.payment_id, 'the ticket is cancelled');
    ELSE
        PERFORM @private@.list_refund(t.reference, 'the bounty is refunded')
        FROM @schema@.bounty_transactions t WHERE t.bounty_id = OLD.id AND t.transaction_type = 'funded';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_lost_purchase() IS
    'Internal. Trigger: lists the reported payment of a cancelled ticket or a refunded bounty as due to go back.';
CREATE OR REPLACE TRIGGER event_tickets_list_refund
    AFTER UPDATE OF status ON event_tickets FOR EACH ROW
    WHEN (OLD.payment_id IS NOT NULL AND OLD.status <> 'cancelled' AND NEW.status = 'cancelled')
    EXECUTE FUNCTION @private@.follow_lost_purchase();
CREATE OR REPLACE TRIGGER event_tickets_list_refund_on_delete
    AFTER DELETE ON event_tickets FOR EACH ROW
    WHEN (OLD.payment_id IS NOT NULL AND NOT OLD.attended AND OLD.event_end_at > now())
    EXECUTE FUNCTION @private@.follow_lost_purchase();
CREATE OR REPLACE TRIGGER bounties_list_refund
    AFTER UPDATE OF status ON bounties FOR EACH ROW
    WHEN (OLD.status <> 'refunded' AND NEW.status = 'refunded')
    EXECUTE FUNCTION @private@.follow_lost_purchase();

CREATE OR REPLACE FUNCTION refunds_due() RETURNS SETOF reported_payments
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.require_confirmed_rows();
    SELECT r.* FROM @schema@.reported_payments r WHERE r.status = 'refund_due' ORDER BY r.updated_at, r.payment_id;
$$;
COMMENT ON FUNCTION refunds_due() IS
$$Returns the reported payments that must be refunded, the longest waiting first.

Refund what is left of each at the provider, then call `report_refund`. `amount` is the whole price, also after a partial refund.
Errors:
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT cancel_event(:'event');
SELECT payment_id, reason FROM refunds_due();$$;

CREATE OR REPLACE FUNCTION report_refund(payment_id text, refund_id text,
                                         fee_amount numeric DEFAULT NULL) RETURNS reported_payments
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    payment @schema@.reported_payments;
    bounty  @schema@.bounties;
BEGIN
    -- Locks the bounty before the payment, as report_bounty_payment does. A release at the same time comes wholly before or after.
    SELECT b.* INTO bounty FROM @schema@.bounty_transactions t, @schema@.lock_bounty(t.bounty_id) b WHERE t.reference = payment_id AND t.number = 1;
    -- fund_bounty and pay_ticket store a payment only with the thing that it bought.
    INSERT INTO @schema@.reported_payments (payment_id, target_type, target_id, amount, currency)
    SELECT payment_id, 'bounty', bounty.id, bounty.amount, bounty.currency WHERE bounty.id IS NOT NULL
    UNION ALL
    SELECT payment_id, 'ticket', t.id, t.price, t.currency FROM @schema@.event_tickets t WHERE t.payment_id = payment_id
    ON CONFLICT DO NOTHING;
    -- If this refund has failed or this chargeback was won, the server has reset the status. A late report must not undo that.
    UPDATE @schema@.reported_payments r
    SET status = CASE WHEN r.refund_id = coalesce(refund_id, r.refund_id) THEN r.status ELSE 'refunded' END,
        refund_id = coalesce(refund_id, r.refund_id), refund_fee = coalesce(fee_amount, r.refund_fee)
    WHERE r.payment_id = payment_id RETURNING r.* INTO payment;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'payment % was not reported', payment_id
            USING ERRCODE = 'check_violation', HINT = 'Report it first, with report_ticket_payment or report_bounty_payment.';
    ELSIF payment.status = 'refunded' AND bounty.status IN ('funded', 'disputed') THEN
        PERFORM @schema@.enter_transaction(bounty, 'refunded', NULL, 'sponsor', 'refund:' || bounty.id);
    END IF;
    RETURN payment;
END;
$$;
COMMENT ON FUNCTION report_refund(text, text, numeric) IS
$$Records the full refund or the chargeback of the payment for a ticket or bounty, and returns the payment.

It knows the payments that were reported, and those given to `pay_ticket` or `fund_bounty`.
The payment leaves `refunds_due`. Call the function again when the fee arrives. A call for the `refund_id` that is already stored changes
only the fee, so a late report does not undo the `status` that you set after a failed refund or a won chargeback.

Do not report a partial refund, because `refunds_due` would then omit the rest. Report the refund that returns what is left.

A funded or disputed bounty becomes `refunded`. The payout of a released one is no longer claimed. The call cancels no ticket.
`status()` reports a ticket that is still booked, and a payout that has already left, until you set the payment's `reason`.
Arguments:
- payment_id: The provider's id of the payment.
- refund_id: The provider's id of the refund. NULL keeps the stored value.
- fee_amount: The provider's fee for the refund. NULL keeps the stored value.
Errors:
- 23514: The payment is unknown, or the fee is not valid.
Example:
-- As the service:
SELECT status FROM report_refund('pi_ticket', 're_1');$$;
GRANT EXECUTE ON FUNCTION refunds_due(), report_refund(text, text, numeric) TO service_role;

CREATE OR REPLACE FUNCTION check_refunds_due()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.reported_payments$name$, 'warn', count(*)::numeric, 'rows',
           format('%s must go back, the oldest for %s seconds', count(*), extract(epoch FROM now() - min(due.updated_at))::bigint),
           $name$SELECT * FROM @schema@.refunds_due()$name$
               || @private@.sql_comment('Refund what is left of each payment at the provider, then call report_refund. Pass it only full refunds and chargebacks.')
    FROM (SELECT r.updated_at FROM @schema@.reported_payments r WHERE r.status = 'refund_due' ORDER BY r.updated_at LIMIT 1000) AS due
    HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION check_refunds_due() IS
    'Internal. Summarizes refunds_due. Counting ends at 1,000. Stable. For community_core.status().';

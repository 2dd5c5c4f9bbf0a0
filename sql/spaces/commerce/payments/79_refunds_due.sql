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
    partly_refunded    numeric(20,4) NOT NULL DEFAULT 0,
    partial_refund_ids text[]        NOT NULL DEFAULT '{}',
    CONSTRAINT reported_payments_pkey PRIMARY KEY (payment_id),
    CONSTRAINT reported_payments_payment_id_check CHECK (char_length(payment_id) BETWEEN 1 AND 255),
    CONSTRAINT reported_payments_target_type_check CHECK (target_type IN ('ticket', 'bounty')),
    CONSTRAINT reported_payments_status_check
        CHECK (status IN ('booked', 'refund_due', 'refunded')),
    CONSTRAINT reported_payments_refund_fee_check
        CHECK (refund_fee >= 0 AND (currency IS NULL OR fits_currency(refund_fee, currency)))
);
COMMENT ON TABLE reported_payments IS
    'Payments for tickets and bounties. One that was passed to pay_ticket or fund_bounty is added when it is refunded or becomes due. It has no foreign keys, so that a refund outlives its ticket and event. For the service.';
COMMENT ON COLUMN reported_payments.payment_id IS 'The payment provider''s id of the payment.';
COMMENT ON COLUMN reported_payments.amount IS
    'The price of the ticket or the amount of the bounty; NULL if the target was not there.';
COMMENT ON COLUMN reported_payments.status IS
    'One of: booked, if the payment paid for its ticket or bounty; refund_due, if your server must refund it; refunded, after report_refund of all of it.';
COMMENT ON COLUMN reported_payments.reason IS
    'The reason why the payment must be or was refunded. Setting it clears the warning payment_gone of status().';
COMMENT ON COLUMN reported_payments.refund_fee IS
    'The provider''s fee for the refund or the chargeback.';
COMMENT ON COLUMN reported_payments.partly_refunded IS
    'The total of the partial refunds. It excludes the refund of the rest, which is due again if that refund fails.';
COMMENT ON COLUMN reported_payments.partial_refund_ids IS
    'The provider''s ids of the partial refunds.';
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

-- fund_bounty stores a payment only in the ledger.
CREATE OR REPLACE FUNCTION @private@.list_bounty_refund(bounty uuid, why text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    funding @schema@.bounty_transactions;
BEGIN
    SELECT t.* INTO funding FROM @schema@.bounty_transactions t WHERE t.bounty_id = bounty AND t.number = 1;
    INSERT INTO @schema@.reported_payments (payment_id, target_type, target_id, amount, currency)
    SELECT funding.reference, 'bounty', bounty, funding.amount, funding.currency WHERE funding.id IS NOT NULL ON CONFLICT DO NOTHING;
    PERFORM @private@.list_refund(funding.reference, why);
END;
$$;
COMMENT ON FUNCTION @private@.list_bounty_refund(uuid, text) IS
    'Internal. Records the payment of a bounty if it is missing, and lists it unless it has gone back. Volatile.';

CREATE OR REPLACE FUNCTION @private@.follow_lost_purchase() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_TABLE_NAME = 'bounties' THEN
        PERFORM @private@.list_bounty_refund(OLD.id, 'the bounty is refunded');
        RETURN NULL;
    END IF;
    -- pay_ticket stores a payment only in the ticket. An imported id that reported_payments would refuse must not stop the
    -- cancellation of a whole event.
    INSERT INTO @schema@.reported_payments (payment_id, target_type, target_id, amount, currency)
    SELECT OLD.payment_id, 'ticket', OLD.id, OLD.price, OLD.currency WHERE @private@.is_payment_id(OLD.payment_id) ON CONFLICT DO NOTHING;
    PERFORM @private@.list_refund(OLD.payment_id, 'the ticket is cancelled');
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_lost_purchase() IS
    'Internal. Trigger: records the payment of a cancelled ticket or a refunded bounty if it is missing, and lists it unless it has gone back.';
CREATE OR REPLACE TRIGGER event_tickets_list_refund
    AFTER UPDATE OF status ON event_tickets FOR EACH ROW
    WHEN (OLD.payment_id IS NOT NULL AND OLD.status <> 'cancelled' AND NEW.status = 'cancelled')
    EXECUTE FUNCTION @private@.follow_lost_purchase();
CREATE OR REPLACE TRIGGER event_tickets_list_refund_on_delete
    AFTER DELETE ON event_tickets FOR EACH ROW
    WHEN (OLD.payment_id IS NOT NULL AND OLD.status <> 'cancelled' AND NOT OLD.attended
          AND OLD.event_end_at > now())
    EXECUTE FUNCTION @private@.follow_lost_purchase();
CREATE OR REPLACE TRIGGER bounties_list_refund
    AFTER UPDATE OF status ON bounties FOR EACH ROW
    WHEN (OLD.status <> 'refunded' AND NEW.status = 'refunded')
    EXECUTE FUNCTION @private@.follow_lost_purchase();

CREATE OR REPLACE FUNCTION refunds_due() RETURNS SETOF reported_payments
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.require_confirmed_rows();
    SELECT due.* FROM @schema@.reported_payments r, jsonb_populate_record(r.*, jsonb_build_object('amount', r.amount - r.partly_refunded)) AS due
    WHERE r.status = 'refund_due' ORDER BY r.updated_at, r.payment_id;
$$;
COMMENT ON FUNCTION refunds_due() IS
$$Returns the payments for tickets and bounties that must be refunded, the longest waiting first.

In the result, `amount` is what is left after partial refunds. Refund it at the provider, then call `report_refund` without an amount.
Errors:
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT cancel_event(:'event');
SELECT payment_id, reason FROM refunds_due();$$;
GRANT EXECUTE ON FUNCTION refunds_due() TO service_role;

CREATE OR REPLACE FUNCTION check_refunds_due()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.reported_payments$name$, 'warn', count(*)::numeric, 'rows',
           format('%s must go back, the oldest for %s seconds', count(*), extract(epoch FROM now() - min(due.updated_at))::bigint),
           $name$SELECT * FROM @schema@.refunds_due()$name$
               || @private@.sql_comment('Refund the amount of each payment at the provider, then call report_refund.')
    FROM (SELECT r.updated_at FROM @schema@.reported_payments r WHERE r.status = 'refund_due' ORDER BY r.updated_at LIMIT 1000) AS due
    HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION check_refunds_due() IS
    'Internal. Summarizes refunds_due. Counting ends at 1,000. Stable. For community_core.status().';

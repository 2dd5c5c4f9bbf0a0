-- Functions with which the server reports a collected payment. The payer has already been charged,
-- so a payment that cannot be applied is listed in refunds_due() instead of being rejected.

CREATE OR REPLACE FUNCTION @private@.seat_payer(ticket event_tickets, event events, payment text)
RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    place @schema@.event_tickets := ticket;
BEGIN
    IF ticket.status = 'cancelled' THEN
        -- The waitlist comes first. The payer may also hold another place by now, which the payment then books.
        PERFORM @schema@.release_reservations(event.id);
        PERFORM @schema@.offer_free_places(event.id);
        SELECT t.* INTO place FROM @schema@.event_tickets t
        WHERE t.event_id = event.id AND t.profile_id = ticket.profile_id AND t.status <> 'cancelled';
        IF place.status = 'booked' THEN
            RETURN 'the payer has a ticket already';
        ELSIF place.id IS NULL AND NOT @schema@.has_free_place(event.id) THEN
            RETURN 'all places are taken';
        END IF;
    END IF;
    BEGIN
        UPDATE @schema@.event_tickets t
        SET status = 'booked', reserved_until = NULL, payment_id = payment, price = ticket.price, currency = ticket.currency,
            ticket_type = ticket.ticket_type, ticket_type_id = ticket.ticket_type_id, coupon_id = ticket.coupon_id
        WHERE t.id = coalesce(place.id, ticket.id);
    EXCEPTION WHEN check_violation THEN
        RETURN SQLERRM;
    END;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.seat_payer(event_tickets, events, text) IS
    'Internal. Books a place for a paid ticket of a locked event. Returns why it could not, such as a full ticket type, or NULL. Volatile.';

CREATE OR REPLACE FUNCTION report_ticket_payment(ticket_id uuid, payment_id text)
RETURNS reported_payments
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    event  @schema@.events;
    ticket @schema@.event_tickets;
    reason text;
BEGIN
    SELECT e.* INTO event FROM @schema@.events e
    WHERE e.id = (SELECT t.event_id FROM @schema@.event_tickets t WHERE t.id = ticket_id) FOR NO KEY UPDATE;
    SELECT t.* INTO ticket FROM @schema@.event_tickets t WHERE t.id = ticket_id FOR NO KEY UPDATE;
    IF NOT @private@.record_payment(payment_id, 'ticket', ticket_id, ticket.price, ticket.currency) THEN
        reason := NULL;
    ELSIF ticket.payment_id = payment_id THEN
        -- pay_ticket has booked this payment.
        reason := CASE ticket.status WHEN 'cancelled' THEN 'the ticket is cancelled' END;
    ELSE
        reason := CASE
            WHEN ticket.id IS NULL THEN 'the ticket is deleted, or was booked again at another price'
            WHEN ticket.status = 'booked' OR ticket.payment_id IS NOT NULL OR ticket.price = 0 THEN 'the ticket is paid already or free'
            WHEN event.status IN ('completed', 'cancelled') OR event.end_at <= now() THEN 'the event is over or cancelled'
            WHEN ticket.profile_id IS NULL OR NOT @private@.has_access(ticket.profile_id, event.space_id)
                 OR @private@.is_closed_account(ticket.profile_id) THEN 'the payer has left or lost access'
            ELSE @private@.seat_payer(ticket, event, payment_id) END;
    END IF;
    RETURN @private@.list_refund(payment_id, reason);
END;
$$;
COMMENT ON FUNCTION report_ticket_payment(uuid, text) IS
$$Records the payment of a ticket, and books the ticket.

If its place was released, the ticket gets a free one. If it cannot be booked, or is cancelled later, the payment is listed in
`refunds_due`. A second call changes nothing.
Arguments:
- ticket_id: The ticket.
- payment_id: The provider's id of the payment.
Returns: The payment, with the status `booked` or `refund_due`.
Errors:
- 22004: An argument is NULL.
- 23505: The payment was reported for another ticket.
Example:
-- As the service:
SELECT status, reason FROM report_ticket_payment(:'unpaid_ticket', 'pi_1');$$;

CREATE OR REPLACE FUNCTION report_bounty_payment(bounty_id uuid, payment_id text)
RETURNS reported_payments
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    bounty @schema@.bounties;
    reason text;
BEGIN
    IF EXISTS (SELECT FROM @schema@.bounties b WHERE b.id = bounty_id) THEN
        bounty := @schema@.lock_bounty(bounty_id);
    END IF;
    IF @private@.record_payment(payment_id, 'bounty', bounty_id, bounty.amount, bounty.currency) THEN
        BEGIN
            reason := (SELECT 'the bounty is refunded' FROM @schema@.fund_bounty(bounty_id, payment_id) b WHERE b.status = 'refunded');
        EXCEPTION WHEN check_violation OR unique_violation THEN
            reason := SQLERRM;
        END;
    END IF;
    RETURN @private@.list_refund(payment_id, reason);
END;
$$;
COMMENT ON FUNCTION report_bounty_payment(uuid, text) IS
$$Records the payment of a bounty, and funds the bounty as `fund_bounty` does.

If the funding is refused, or the bounty is refunded later, the payment is listed in `refunds_due`. A second call changes nothing.
Arguments:
- bounty_id: The bounty.
- payment_id: The provider's id of the payment.
Returns: The payment, with the status `booked` or `refund_due`.
Errors:
- 22004: An argument is NULL.
- 23505: The payment was reported for another bounty.
Example:
-- As the service:
SELECT status, reason FROM report_bounty_payment(:'bounty', 'pi_1');$$;
GRANT EXECUTE ON FUNCTION report_ticket_payment(uuid, text), report_bounty_payment(uuid, text)
    TO service_role;

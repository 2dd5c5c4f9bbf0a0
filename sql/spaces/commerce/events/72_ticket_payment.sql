-- The time to pay a ticket, and its payment.

CREATE OR REPLACE FUNCTION payment_deadline(event events) RETURNS timestamptz
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN least(event.end_at, now() + make_interval(mins => community_core.spaces_setting('payment_minutes')));
END;
$$;
COMMENT ON FUNCTION payment_deadline(events) IS
    'Returns the time until which a ticket booked now is held unpaid: after community_core.spaces_payment_minutes, and at most until the event ends. Stable. For other functions.';

CREATE OR REPLACE FUNCTION pay_ticket(ticket_id uuid, payment_id text) RETURNS event_tickets
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    event  @schema@.events;
    ticket @schema@.event_tickets;
BEGIN
    SELECT e.* INTO event FROM @schema@.events e
    WHERE e.id = (SELECT t.event_id FROM @schema@.event_tickets t WHERE t.id = pay_ticket.ticket_id) FOR NO KEY UPDATE;
    SELECT t.* INTO ticket FROM @schema@.event_tickets t WHERE t.id = pay_ticket.ticket_id;
    IF ticket.payment_id = pay_ticket.payment_id THEN
        RETURN ticket;
    ELSIF ticket.status IS DISTINCT FROM 'unpaid' THEN
        RAISE EXCEPTION 'ticket % is %, not unpaid', ticket_id, coalesce(ticket.status, 'not there')
            USING ERRCODE = 'check_violation', HINT = 'Give the payment back: the place was released or is paid.';
    ELSIF event.status IN ('completed', 'cancelled') OR event.end_at <= now() THEN
        RAISE EXCEPTION 'event % is over or cancelled', event.id
            USING ERRCODE = 'check_violation', HINT = 'Give the payment back.';
    ELSIF @private@.has_gone_back(pay_ticket.payment_id) THEN
        RAISE EXCEPTION 'payment % has gone back', pay_ticket.payment_id
            USING ERRCODE = 'check_violation', HINT = 'Collect a new payment.';
    ELSIF NOT @private@.is_payment_id(pay_ticket.payment_id) THEN
        RAISE EXCEPTION 'payment_id must have 1 to 255 characters, and must not look like a card number'
            USING ERRCODE = 'check_violation', HINT = 'Pass the provider''s id of the payment, with a prefix if it is only a number.';
    END IF;
    PERFORM @private@.require_access(ticket.profile_id, event.space_id, 'Give the payment back.');
    UPDATE @schema@.event_tickets t SET status = 'booked', reserved_until = NULL, payment_id = pay_ticket.payment_id
    WHERE t.id = ticket.id RETURNING t.* INTO ticket;
    RETURN ticket;
END;
$$;
COMMENT ON FUNCTION pay_ticket(uuid, text) IS
$$Books an unpaid ticket whose price the provider has collected, and returns the ticket.

It works after `reserved_until` too, until the place is released. A second call changes nothing. If the call fails, refund the payment
yourself; `report_ticket_payment` would list it in `refunds_due`.
Arguments:
- ticket_id: The ticket.
- payment_id: The provider's id of the payment.
Errors:
- 23505: The payment has paid another ticket.
- 23514: The ticket does not exist or is not unpaid, the event is over or cancelled, the holder has lost access, the payment has gone back,
  or its id is not valid.
Example:
-- As the service:
SELECT status FROM pay_ticket(:'unpaid_ticket', 'pi_1');$$;
GRANT EXECUTE ON FUNCTION pay_ticket(uuid, text) TO service_role;

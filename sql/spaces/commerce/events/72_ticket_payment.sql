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
    END IF;
    PERFORM @private@.require_access(ticket.profile_id, event.space_id, 'Give the payment back.');
    UPDATE @schema@.event_tickets t SET status = 'booked', reserved_until = NULL, payment_id = pay_ticket.payment_id
    WHERE t.id = ticket.id RETURNING t.* INTO ticket;
    RETURN ticket;
END;
$$;
COMMENT ON FUNCTION pay_ticket(uuid, text) IS
    'Books an unpaid ticket: the payment provider has answered that its price is paid. Also after reserved_until, while nobody has released it. payment_id: the provider''s id; the same call again changes nothing. Returns the ticket. Volatile. Errors: 23505 that payment paid another ticket, 23514 it is not unpaid, the event is over, or the holder has lost access: refund the payment. report_ticket_payment keeps such a payment on a list. Example: SELECT status FROM pay_ticket(''6f1c7a0e-0000-4000-8000-000000000002'', ''pi_1'')';
GRANT EXECUTE ON FUNCTION pay_ticket(uuid, text) TO service_role;

-- modules: spaces
-- slow
\ir ../../../support/consequences/space.sql
DELETE FROM webhooks;
INSERT INTO webhooks (target_url, secret) VALUES ('https://site.example.org/', repeat('s', 32));

INSERT INTO test.things VALUES
    ('webhooks', $$SELECT event_type FROM webhook_deliveries WHERE event_type ~ 'cancelled' AND payload ->> 'space_id' = test.id(10)::text$$),
    ('told', $$SELECT type FROM notifications WHERE channel = 'email' AND profile_id = test.id(2) AND type ~ '^(event|ticket)'$$);
INSERT INTO test.causes
SELECT $$SELECT test.be('service_role'); $$ || cause, expected
FROM (VALUES
    ($$SELECT cancel_ticket(id) FROM event_tickets WHERE event_id = test.id(21)$$, 'ticket.cancelled | ticket.cancelled'),
    ($$UPDATE event_tickets SET status = 'cancelled' WHERE event_id = test.id(21)$$, 'ticket.cancelled | ticket.cancelled'),
    ($$DELETE FROM event_tickets WHERE event_id = test.id(21)$$, 'ticket.cancelled | ticket.cancelled'),
    ($$UPDATE event_tickets SET status = 'cancelled' WHERE event_id = test.id(21);
       DELETE FROM event_tickets WHERE status = 'cancelled'$$, 'ticket.cancelled | ticket.cancelled'),
    ($$DELETE FROM event_tickets WHERE event_id = test.id(24);
       SELECT test.equal(max(status), 'left') FROM event_waitlist WHERE event_id = test.id(24) AND profile_id = test.id(2)$$,
        'ticket.cancelled | ticket.cancelled'),
    ($$SELECT cancel_event(test.id(21)) FROM generate_series(1, 2)$$, 'event.cancelled | event.cancelled'),
    ($$UPDATE events SET status = 'cancelled' WHERE id = test.id(21)$$, 'event.cancelled | event.cancelled'),
    ($$DELETE FROM events WHERE id = test.id(21)$$, 'event.cancelled ticket.cancelled | event.cancelled'),
    -- A lapse is no cancellation, and neither is the deletion of an old ticket.
    ($$UPDATE event_tickets SET reserved_until = now() WHERE event_id = test.id(23); SELECT release_places()$$, '- | ticket.released'),
    ($$UPDATE events SET start_at = now() - interval '1 hour', end_at = now() WHERE id = test.id(21);
       DELETE FROM event_tickets WHERE event_id = test.id(21)$$, '- | event.moved')
) AS causes (cause, expected);
CALL test.check_causes();

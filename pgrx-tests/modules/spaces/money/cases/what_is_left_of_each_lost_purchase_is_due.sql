-- modules: spaces
-- slow
-- Each ticket of 80 euros gets random steps. The model knows how much has gone back, and whether the ticket is cancelled.
SET search_path = spaces, public;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(0, 30) AS n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(0), 'club', 'Club', test.id(0));
INSERT INTO events (id, space_id, title, start_at, end_at, status, price, currency)
SELECT test.id(n), test.id(0), 'Fair', now() + '8 days', now() + '9 days', 'published', 80, 'EUR' FROM generate_series(1, 30) AS n;
SELECT setseed(0.44);
DO $$
DECLARE
    steps CONSTANT text[] := '{part, part, part, fee, duplicate, cancel, cancel event, delete event, rest, all}';
    endings text[] := '{}';
BEGIN
    FOR n IN 1 .. 30 LOOP
        DECLARE
            payment CONSTANT text := 'pi_' || n;
            ticket       uuid;
            back         numeric := 0;
            part         numeric;
            is_cancelled boolean := false;
            history      text := '';
            step         text;
        BEGIN
            PERFORM test.be(n);
            ticket := (book_ticket(test.id(n))).id;
            PERFORM test.be('none');
            IF n % 2 = 0 THEN
                PERFORM pay_ticket(ticket, payment);
            ELSE
                PERFORM report_ticket_payment(ticket, payment);
            END IF;
            FOR turn IN 1 .. 1 + n % 5 LOOP
                step := steps[1 + floor(cardinality(steps) * random())];
                history := history || ' ' || step;
                IF step = 'part' THEN
                    part := 1 + floor(70 * random());
                    PERFORM report_refund(payment, 're_' || part, amount => part);
                    back := greatest(back, part);
                ELSIF step = 'fee' AND part IS NOT NULL THEN
                    PERFORM report_refund(payment, 're_' || part, 0.25);
                ELSIF step = 'duplicate' AND NOT is_cancelled THEN
                    PERFORM report_ticket_payment(ticket, payment || '_again'), report_refund(payment || '_again', 're_again');
                ELSIF step = 'cancel' AND NOT is_cancelled THEN
                    PERFORM cancel_ticket(ticket);
                ELSIF step = 'cancel event' THEN
                    UPDATE events SET status = 'cancelled' WHERE id = test.id(n);
                ELSIF step = 'delete event' THEN
                    DELETE FROM events WHERE id = test.id(n);
                ELSIF step IN ('rest', 'all') THEN
                    PERFORM report_refund(payment, 're_rest', amount => CASE step WHEN 'all' THEN 80 END);
                    back := 80;
                END IF;
                is_cancelled := is_cancelled OR back = 80 OR step IN ('cancel', 'cancel event', 'delete event');
                PERFORM test.equal(count(*), (NOT is_cancelled)::integer, 'booked after' || history) FROM event_tickets WHERE id = ticket AND status = 'booked';
                PERFORM test.equal(sum(amount), CASE WHEN is_cancelled AND back < 80 THEN 80 - back END, 'due after' || history)
                FROM refunds_due() WHERE payment_id = payment;
            END LOOP;
            endings := endings || concat_ws(' ', is_cancelled, CASE back WHEN 0 THEN 'none' WHEN 80 THEN 'all' ELSE 'part' END);
        END;
    END LOOP;
    PERFORM test.holds(endings @> '{t none, t part, t all, f part}', 'the run reaches each ending');
END $$;

SELECT test.fails(format($$SELECT report_refund(%L, 're_bad', amount => %L)$$, (SELECT min(payment_id) FROM refunds_due()), amount), '23514', 'unit of the price')
FROM unnest('{1000, -1, 0.001, NaN}'::numeric[]) AS amount;

-- The rest is due again if its refund fails.
SELECT payment_id, amount FROM refunds_due() WHERE amount < 80 LIMIT 1 \gset
SELECT report_refund(:'payment_id', 're_failed', amount => 80);
UPDATE reported_payments SET status = 'refund_due' WHERE payment_id = :'payment_id';
SELECT report_refund(:'payment_id', 're_failed', amount => 80);
SELECT test.equal(sum(amount), :amount) FROM refunds_due() WHERE payment_id = :'payment_id';

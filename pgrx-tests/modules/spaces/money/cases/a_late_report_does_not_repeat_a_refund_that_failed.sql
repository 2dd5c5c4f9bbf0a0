-- modules: spaces
-- A ticket is paid. The server corrects the payment's status after a failed refund or a won chargeback.
\ir ../../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, price, currency, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 days', now() + '9 days', 20, 'EUR', 'published');
SELECT test.be(2), book_ticket(test.id(21)), test.be('none');
SELECT report_ticket_payment(id, 'pi_1') FROM event_tickets;
CREATE PROCEDURE test.keep_ticket() LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE (SELECT substring(hint FROM 'won: (.*); \*/') FROM check_returned_payments());
END $$;
\set cancel 'SELECT cancel_event(test.id(21)); '
\set report 'SELECT report_refund(''pi_1'', ''re_1''); '
-- Before 0.14.0, a report left the ticket booked.
\set stored 'UPDATE reported_payments SET status = ''refunded'', refund_id = ''re_1''; '
\set fails 'UPDATE reported_payments SET status = ''refund_due'', refund_id = ''re_1''; '

INSERT INTO test.things VALUES
    ('payment', $$SELECT status || ' ' || refund_fee::int FROM reported_payments$$),
    ('warning', $$SELECT level FROM check_returned_payments()$$);
INSERT INTO test.causes VALUES
    (:'cancel' || :'report' || :'fails' || $$SELECT report_refund('pi_1', 're_1', 2)$$, 'refund_due 2 | -'),
    (:'cancel' || :'report' || :'fails' || $$SELECT report_refund('pi_1', NULL, 2)$$, 'refund_due 2 | -'),
    (:'cancel' || :'fails' || :'report', 'refund_due 0 | -'),
    (:'cancel' || :'report' || :'fails' || $$SELECT report_refund('pi_1', 're_2')$$, 'refunded 0 | -'),
    (:'cancel' || $$SELECT report_refund('pi_1', NULL)$$, 'refunded 0 | -'),
    (:'report', 'refunded 0 | -'),
    (:'stored' || :'report', 'refunded 0 | warn'),
    (:'stored' || 'CALL test.keep_ticket(); ' || :'report', 'booked 0 | -'),
    (:'stored' || 'CALL test.keep_ticket(); ' || :'cancel', 'refund_due 0 | -');
CALL test.check_causes();

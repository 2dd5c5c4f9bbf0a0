-- modules: spaces
-- slow
-- Ben has paid 15 euros for a ticket, and has got 5 back.
\ir ../../staff_site.sql
SELECT test.be(2);
SELECT id AS ticket FROM book_ticket(test.id(30)) \gset
SELECT test.be('service_role');
SELECT pay_ticket(:'ticket', 'pi_1'), report_refund('pi_1', 're_1', amount => 5);

SELECT report_refund('pi_1', 're_1'), report_refund('pi_1', 're_1', 0.25);
SELECT test.fails($$SELECT report_refund('pi_1', NULL, 0.5)$$, '23514', 'total refunded so far');
SELECT test.equal(refund_fee, 0.5) FROM report_refund('pi_1', NULL, 0.5, amount => 5);
SELECT test.equal((SELECT status FROM event_tickets), 'booked');

-- The partial refund fails, and the server follows the manual.
BEGIN;
UPDATE reported_payments SET partly_refunded = partly_refunded - 5;
SELECT report_refund('pi_1', 're_1', 0.25);
SELECT test.equal(count(*), 0, 'due for a valid ticket') FROM refunds_due();
SELECT cancel_ticket(:'ticket');
SELECT test.equal(sum(amount), 15) FROM refunds_due();
ROLLBACK;

SELECT cancel_ticket(:'ticket'), report_refund('pi_1', 're_1');
SELECT test.equal(sum(amount), 10) FROM refunds_due();
SELECT test.equal(status, 'refunded') FROM report_refund('pi_1', NULL);
SELECT test.equal(refund_fee, 0.75) FROM report_refund('pi_1', NULL, 0.75);

-- The refund of the rest fails, and its fee arrives late.
UPDATE reported_payments SET status = 'refund_due', refund_id = 're_2';
SELECT test.equal(status, 'refund_due') FROM report_refund('pi_1', NULL, 1);

-- modules: spaces
-- slow
\ir ../../../../support/consequences/table.sql
CREATE EXTENSION dblink;
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, capacity, price, currency, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 days', now() + '9 days', 1, 20, 'EUR', 'published');
INSERT INTO event_coupons (event_id, code, discount_type, discount_value, max_redemptions) VALUES (test.id(21), 'half', 'percent', 50, 1);
SELECT test.be(2), book_ticket(test.id(21), 'half');
SELECT test.be('none');
UPDATE event_tickets SET id = test.id(60);
\set pay 'SELECT test.be(''service_role''); SELECT report_ticket_payment(test.id(60), ''pi_1''); '
\set lapse 'UPDATE event_tickets SET reserved_until = now() WHERE status = ''unpaid''; SELECT release_places(); '

INSERT INTO test.things VALUES
    ('paid places', $$SELECT test.number(profile_id) || ':' || price::int FROM event_tickets WHERE status = 'booked'$$),
    ('due', $$SELECT payment_id FROM refunds_due()$$),
    ('check', $$SELECT level FROM check_refunds_due()$$);
INSERT INTO test.causes
SELECT statements, '2:10 | - | -' FROM unnest(ARRAY[
    :'pay', :'pay' || :'pay', :'lapse' || :'pay', $$SELECT pay_ticket(test.id(60), 'pi_1'); $$ || :'pay',
    :'lapse' || $$SELECT test.be(2), book_ticket(test.id(21)); $$ || :'pay']) AS statements;
INSERT INTO test.causes
SELECT statements, '- | pi_1 | warn' FROM unnest(ARRAY[
    :'lapse' || $$SELECT test.be(3), book_ticket(test.id(21)); $$ || :'pay',
    $$SELECT test.be(3), join_waitlist(test.id(21)), test.be('none'); $$ || :'lapse' || :'pay',
    :'lapse' || $$UPDATE events SET capacity = 9; SELECT test.be(3), book_ticket(test.id(21), 'half'); $$ || :'pay',
    $$SELECT test.be(2), book_ticket(test.id(21)); $$ || :'pay']) AS statements;
INSERT INTO test.causes
SELECT statements, '- | pi_1 | warn'
FROM unnest(ARRAY['SELECT cancel_event(test.id(21)); ', 'DELETE FROM events; ', 'DELETE FROM spaces; ', 'DELETE FROM event_tickets; ',
                  $$SELECT sanction(test.id(2), 'space_ban', 'Rude', test.id(10)); $$, 'DELETE FROM auth.users WHERE id = test.id(2); ']) AS loss,
     unnest(ARRAY[loss || :'pay', :'pay' || $$SELECT test.be('none'); $$ || loss]) AS statements;
INSERT INTO test.causes VALUES
    (:'pay' || $$SELECT report_ticket_payment(test.id(60), 'pi_2')$$, '2:10 | pi_2 | warn'),
    (:'pay' || $$SELECT test.be(2), cancel_ticket(test.id(60)); $$ || :'pay', '- | pi_1 | warn'),
    (:'pay' || $$SELECT cancel_ticket(test.id(60)), report_refund('pi_1', 're_1', 0.25); $$ || :'pay', '- | - | -'),
    (:'pay' || $$SELECT report_refund('pi_1', 'dp_1', 15)$$, '- | - | -'),
    ($$SELECT pay_ticket(test.id(60), 'pi_1'), cancel_ticket(test.id(60))$$, '- | pi_1 | warn'),
    (:'lapse' || $$SELECT pay_ticket(test.id(60), 'pi_1')$$, '23514'),
    (:'pay' || $$SELECT report_ticket_payment(test.id(61), 'pi_1')$$, '23505'),
    (:'pay' || $$SELECT report_refund('pi_1', 're_1', -1)$$, '23514'),
    ($$SELECT report_ticket_payment(test.id(60), NULL)$$, '22004'),
    ($$SELECT report_refund('pi_9', 're_1')$$, '23514'),
    ($$SELECT test.be(2); SELECT report_ticket_payment(test.id(60), 'pi_1')$$, '42501');
CALL test.check_causes();

INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at) VALUES (test.id(50), test.id(1), 'event', test.id(21), 5, 'EUR', now() + '1 day');
\set fund 'SELECT report_bounty_payment(test.id(50), ''pi_1''); '
INSERT INTO test.things VALUES ('bounty', $$SELECT status FROM bounties$$), ('due', $$SELECT payment_id FROM refunds_due()$$);
INSERT INTO test.causes VALUES
    (:'fund' || :'fund', 'funded | -'),
    (:'fund' || $$SELECT report_bounty_payment(test.id(50), 'pi_2')$$, 'funded | pi_2'),
    (:'fund' || $$SELECT expire_bounties(9, now() + '2 days')$$, 'refunded | pi_1'),
    ('SELECT cancel_event(test.id(21)); ' || :'fund', 'pending | pi_1'),
    ('DELETE FROM bounties; ' || :'fund', '- | pi_1');
CALL test.check_causes();

-- Two payments of one ticket arrive at once.
SELECT dblink_connect('other', format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'));
BEGIN;
SELECT test.equal(status, 'booked') FROM report_ticket_payment(test.id(60), 'pi_1');
SELECT dblink_send_query('other', $$SELECT status FROM spaces.report_ticket_payment(test.id(60), 'pi_2')$$);
COMMIT;
SELECT test.equal(status, 'refund_due') FROM dblink_get_result('other') AS r (status text);
SELECT test.equal(max(value), 1) FROM community_core.status() WHERE (check_name, level) = ('refund_due', 'warn');

-- modules: spaces
-- Two people's ticket reservations have expired. For each, one session reports a late payment while
-- another bans the person, once in each order.
\ir ../../../support/consequences/table.sql
CREATE EXTENSION dblink;
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, price, currency, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 15, 'EUR', 'published');
SELECT test.be(2), book_ticket(test.id(21)), test.be(3), book_ticket(test.id(21)), test.be('none');
UPDATE event_tickets SET reserved_until = now() - interval '1 minute';
SELECT release_reservations(test.id(21));
SELECT test.equal(count(*), 2, 'expired reservations') FROM event_tickets WHERE status = 'cancelled';

SELECT dblink_connect('other', format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'));
SELECT pid AS other FROM dblink('other', 'SELECT pg_backend_pid()') AS r (pid int) \gset
CREATE PROCEDURE test.meanwhile(pid int, statement text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM dblink_send_query('other', statement);
    WHILE pg_blocking_pids(pid) = '{}' AND dblink_is_busy('other') = 1 LOOP END LOOP;
END
$$;

BEGIN;
SELECT report_ticket_payment(id, 'pi_2') FROM event_tickets WHERE profile_id = test.id(2);
CALL test.meanwhile(:other, $$SELECT spaces.sanction(test.id(2), 'site_ban', 'Fraud')$$);
COMMIT;
SELECT * FROM dblink_get_result('other') AS r (result text);
SELECT * FROM dblink_get_result('other') AS r (result text);
SELECT test.equal(string_agg(payment_id, ' '), 'pi_2', 'the payment came first') FROM refunds_due();

BEGIN;
SELECT sanction(test.id(3), 'space_ban', 'Fraud', test.id(10));
CALL test.meanwhile(:other, $$SELECT spaces.report_ticket_payment(id, 'pi_3') FROM spaces.event_tickets WHERE profile_id = test.id(3)$$);
COMMIT;
SELECT * FROM dblink_get_result('other') AS r (result text);
SELECT test.equal(string_agg(payment_id, ' ' ORDER BY payment_id), 'pi_2 pi_3', 'the ban came first') FROM refunds_due();
SELECT test.equal(places_taken, 0, 'places taken') FROM events;

-- A paid event: tickets are held until they are paid, a place that gets free is offered to the next, the door opens once.
-- psql -d mydb -f examples/spaces/paid_event.sql
\set host '{"sub": "00000000-0000-4000-8000-0000000000c1", "role": "authenticated"}'
\set guest '{"sub": "00000000-0000-4000-8000-0000000000c2", "role": "authenticated"}'
\set late_guest '{"sub": "00000000-0000-4000-8000-0000000000c3", "role": "authenticated"}'
INSERT INTO auth.users (id, email)
SELECT ('00000000-0000-4000-8000-0000000000c' || n)::uuid, 'c' || n || '@example.org' FROM generate_series(1, 3) AS n;

-- The host plans an evening for one guest, online, with two kinds of tickets.
SET ROLE authenticated;
SET request.jwt.claims = :'host';
SELECT id AS space FROM spaces.create_space('talks', 'Talks') \gset
INSERT INTO spaces.events (space_id, title, start_at, end_at, timezone, capacity, currency, meeting_link)
VALUES (:'space', 'Pruning apple trees', now() + interval '20 hours', now() + interval '22 hours', 'Europe/Berlin', 1, 'EUR',
        'https://meet.example.org/apples') RETURNING id AS event \gset
INSERT INTO spaces.event_ticket_types (event_id, name, price, capacity) VALUES (:'event', 'early', 15, 10), (:'event', 'regular', 20, NULL);
SELECT spaces.publish_event(:'event') \g /dev/null

-- The guest books. The ticket is held for 30 minutes; the link is for who has paid.
SET request.jwt.claims = :'guest';
SELECT id AS ticket FROM spaces.book_ticket(:'event', ticket_type => 'early') \gset
SELECT status, price::numeric(6, 2), currency FROM spaces.event_tickets;
SELECT count(*) AS links FROM spaces.event_links(:'event');
SET request.jwt.claims = :'late_guest';
SELECT status FROM spaces.join_waitlist(:'event');

-- The server has charged the card.
SET ROLE service_role;
SELECT status FROM spaces.report_ticket_payment(:'ticket', 'pi_apples');
SET ROLE authenticated;
SET request.jwt.claims = :'guest';
SELECT meeting_link FROM spaces.event_links(:'event');

-- The host moves the event by an hour. Ticket holders are told, and are reminded before it begins.
SET request.jwt.claims = :'host';
UPDATE spaces.events SET start_at = start_at + interval '1 hour', end_at = end_at + interval '1 hour' WHERE id = :'event';
SET ROLE service_role;
SELECT spaces.remind_ticket_holders() AS reminded;
SET ROLE authenticated;
SET request.jwt.claims = :'guest';
SELECT type FROM spaces.notifications WHERE channel = 'in_app' ORDER BY id;

-- The guest cannot come. The next on the waitlist is offered the place, books and pays.
SELECT spaces.cancel_ticket(:'ticket') \g /dev/null
SET request.jwt.claims = :'late_guest';
SELECT status FROM spaces.event_tickets;
SELECT id AS ticket, qr_code AS code FROM spaces.book_ticket(:'event', ticket_type => 'regular') \gset
SET ROLE service_role;
SELECT status FROM spaces.report_ticket_payment(:'ticket', 'pi_pears');

-- At the door, the code of the ticket opens once.
SET ROLE authenticated;
SET request.jwt.claims = :'host';
SELECT attended FROM spaces.check_in(:'code', :'event');
RESET ROLE;

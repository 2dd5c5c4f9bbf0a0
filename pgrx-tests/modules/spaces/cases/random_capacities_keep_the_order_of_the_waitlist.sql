-- modules: spaces
-- slow
-- The model is a set of ticket holders and one queue. The first of the queue have an offer for each place that is left.
SET search_path = spaces, public;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 10) AS n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO events (id, space_id, title, start_at, end_at, capacity, status)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 days', now() + '9 days', 2, 'published');
INSERT INTO event_ticket_types (event_id, name, capacity) VALUES (test.id(21), 'seat', 5);
SELECT setseed(0.62);
DO $$
DECLARE
    holders    uuid[] := '{}';
    queue      uuid[] := '{}';
    capacities integer[] := '{2, 5}';
    places     integer := 2;
    taken_back integer := 0;
    person     uuid;
    wanted     integer;
    which      integer;
    change     text;
BEGIN
    FOR step IN 1 .. 250 LOOP
        person := test.id(1 + floor(10 * random())::integer);
        PERFORM test.be('authenticated', person);
        IF random() < 0.4 THEN
            PERFORM test.be(1);
            which := 1 + floor(2 * random());
            wanted := 1 + floor(7 * random());
            change := format('UPDATE %s SET capacity = %s', (ARRAY['events', 'event_ticket_types'])[which], wanted);
            IF wanted < cardinality(holders) THEN
                PERFORM test.fails(change, '23514', 'capacity');
            ELSE
                EXECUTE change;
                capacities[which] := wanted;
                taken_back := taken_back + greatest(0, cardinality(holders || queue[:places]) - wanted);
            END IF;
        ELSIF person = ANY (holders) THEN
            PERFORM cancel_ticket(id) FROM event_tickets WHERE profile_id = person AND status = 'booked';
            holders := array_remove(holders, person);
        ELSIF person = ANY (queue) AND random() < 0.2 THEN
            PERFORM leave_waitlist(test.id(21));
            queue := array_remove(queue, person);
        ELSIF person = ANY ((queue || person)[:places]) THEN
            PERFORM book_ticket(test.id(21), NULL, 'seat');
            holders := holders || person;
            queue := array_remove(queue, person);
        ELSE
            PERFORM join_waitlist(test.id(21));
            queue := CASE WHEN person = ANY (queue) THEN queue ELSE queue || person END;
        END IF;
        PERFORM test.be('none');
        COMMIT;
        places := least(capacities[1], capacities[2]) - cardinality(holders);
        PERFORM test.equal(ARRAY(SELECT profile_id FROM event_waitlist WHERE status = 'offered' ORDER BY id), queue[:places], 'offers at ' || step),
                test.equal(ARRAY(SELECT profile_id FROM event_waitlist WHERE status = 'waiting' ORDER BY id), queue[places + 1:], 'waiting at ' || step),
                test.equal(ARRAY(SELECT profile_id FROM event_tickets WHERE status <> 'cancelled' ORDER BY 1),
                           ARRAY(SELECT unnest(holders || queue[:places]) ORDER BY 1), 'tickets at ' || step),
                test.equal((SELECT places_taken FROM events), cardinality(holders || queue[:places]), 'places at ' || step);
    END LOOP;
    PERFORM test.holds(taken_back >= 10, 'the run takes offers back');
END $$;

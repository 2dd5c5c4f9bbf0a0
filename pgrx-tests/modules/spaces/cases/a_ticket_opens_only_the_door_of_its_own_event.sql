-- modules: spaces
-- Ben has a ticket for an event that lasts one hour. Ada moves the event, and scans the ticket.
\ir ../staff_site.sql
INSERT INTO event_tickets (event_id, profile_id, price, qr_code) VALUES (test.id(30), test.id(2), 0, 'code');
CREATE FUNCTION test.scan(starts_in interval, door uuid) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    UPDATE events SET start_at = now() + starts_in, end_at = now() + starts_in + '1 hour';
    PERFORM check_in('code', door);
    RAISE EXCEPTION 'admitted';
EXCEPTION WHEN raise_exception OR check_violation THEN
    RETURN CASE SQLSTATE WHEN '23514' THEN 'refused' ELSE SQLERRM END;
END $$;
SELECT test.be(1);
SELECT test.equal(test.scan(starts_in::interval, door), result, concat_ws(' ', starts_in, door)) FROM (VALUES
    ('25 hours', NULL, 'refused'), ('23 hours', NULL, 'admitted'), ('-24 hours', NULL, 'admitted'), ('-26 hours', NULL, 'refused'),
    ('9 days', test.id(30), 'admitted'), ('0', test.id(31), 'refused')) AS scans (starts_in, door, result);

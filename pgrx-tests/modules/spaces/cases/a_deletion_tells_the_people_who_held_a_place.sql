-- modules: spaces
-- slow
\ir ../../../support/consequences/space.sql
INSERT INTO webhooks (target_url, secret) VALUES ('https://site.example.org/', repeat('s', 32));
DELETE FROM events WHERE id IN (test.id(22), test.id(24));
DELETE FROM notifications;
DELETE FROM webhook_deliveries;
\set send '; SELECT test.be(''none''); SELECT send_announcements() FROM generate_series(1, 9)'

INSERT INTO test.things VALUES
    ('mails', $$SELECT DISTINCT type || test.number(profile_id) FROM notifications WHERE channel = 'email' AND type ~ '^(event|workshop)'$$),
    ('webhooks of the site', $$SELECT d.event_type FROM webhook_deliveries d JOIN webhooks w ON w.id = d.webhook_id
                               WHERE w.space_id IS NULL AND d.event_type ~ 'cancelled'$$);
INSERT INTO test.causes
SELECT way || $$SELECT test.be('service_role'); $$ || deletion || :'send', expected
FROM (VALUES
    ($$DELETE FROM spaces$$,
        'event.cancelled2 event.cancelled4 workshop.cancelled2 | event.cancelled event.cancelled ticket.cancelled ticket.cancelled'),
    ($$UPDATE events SET venue = 'Barn'; DELETE FROM events$$,
        'event.cancelled2 event.cancelled4 | event.cancelled event.cancelled ticket.cancelled ticket.cancelled'),
    ($$UPDATE workshop_sessions SET location = 'Barn'; DELETE FROM workshops$$, 'workshop.cancelled2 | -'),
    ($$SELECT test.be('none'); DELETE FROM auth.users WHERE id = test.id(2)$$, 'event.place_offered4 | ticket.cancelled ticket.cancelled'),
    -- Nothing is announced twice, or after it is over.
    ($$SELECT cancel_event(test.id(21)); DELETE FROM events WHERE id = test.id(21)$$, 'event.cancelled2 event.cancelled4 | event.cancelled'),
    ($$UPDATE events SET start_at = now() - interval '1 hour', end_at = now();
       UPDATE workshop_sessions SET start_at = now() - interval '1 hour', end_at = now(); DELETE FROM spaces$$, '- | -')
) AS deletions (deletion, expected), (VALUES (''), ('SET LOCAL community_core.spaces_notify_at_once = 0; ')) AS ways (way);
CALL test.check_causes();

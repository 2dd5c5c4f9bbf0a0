-- modules: spaces
-- A member books tickets for an event tomorrow and for one in 200 days. Retention runs as of 25
-- months from now, when only the first ticket is due.
INSERT INTO auth.users (id) VALUES (test.id(1));
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('tea', 'Tea') \gset
INSERT INTO spaces.events (id, space_id, title, start_at, end_at)
VALUES (test.id(11), :'space', 'Soon', now() + '1 day', now() + '2 days'), (test.id(12), :'space', 'Later', now() + '200 days', now() + '201 days');
SELECT spaces.publish_event(id), spaces.book_ticket(id) FROM spaces.events;
SELECT test.be('none');
SELECT test.equal(treated, 1, 'tickets anonymized')
FROM community_core.apply_retention_batch('spaces.event_tickets', 'anonymize_event_end_at', 10, now() + '25 months', gen_random_uuid());
SELECT test.equal(string_agg(DISTINCT payload ->> 'event_id', ' '), test.id(12)::text) FROM spaces.notifications;

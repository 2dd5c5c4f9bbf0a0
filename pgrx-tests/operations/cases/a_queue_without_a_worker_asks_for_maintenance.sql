-- modules: linkup,spaces
INSERT INTO auth.users (id) VALUES (test.id(1));
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('library', 'Library') \gset
SELECT test.be('none');
INSERT INTO spaces_private.announcements (space_id, type, payload, recipient_ids, created_at)
VALUES (:'space', 'post.created', '{}', ARRAY[test.id(1)], now() - interval '1 hour');
INSERT INTO linkup.stripe_events (stripe_event_id, event_type, payload, received_at)
VALUES ('evt_1', 'customer.subscription.updated', '{}', now() - interval '1 hour');
SELECT test.equal(string_agg(hint, '; '), 'CALL community_core.maintain(); CALL community_core.maintain()')
FROM community_core.status() WHERE check_name = 'queue';

-- Another call does not help an event that has failed.
UPDATE linkup.stripe_events SET processing_error = 'no such user';
SELECT test.equal(hint, $$SELECT * FROM linkup.stripe_events WHERE processing_error IS NOT NULL AND event_type ~ '^(v[0-9]+[.])?customer[.]subscription[.]'$$)
FROM community_core.status() WHERE (check_name, object) = ('queue', 'linkup.stripe_events');

-- modules: spaces
-- Ines puts her name into event and workshop titles, which notifications and webhook deliveries
-- copy. Her events are renamed or deleted before her account is; another member's event also
-- mentions her.
INSERT INTO auth.users (id, raw_user_meta_data) VALUES (test.id(1), '{"full_name": "Ines Varga"}'), (test.id(2), '{}');
SET search_path = spaces;
SELECT test.be(1);
SELECT id AS space FROM create_space('tea', 'Tea') \gset
INSERT INTO webhooks (space_id, target_url, secret) VALUES (:'space', 'https://example.org/hook', repeat('s', 40));
INSERT INTO events (id, space_id, title, start_at, end_at)
SELECT test.id(n), :'space', 'Tea with Ines Varga', now() + '1 day', now() + '2 days' FROM generate_series(11, 12) n;
INSERT INTO workshops (id, space_id, title) VALUES (test.id(13), :'space', 'Learn with Ines Varga');
INSERT INTO workshop_sessions (workshop_id, start_at, end_at) VALUES (test.id(13), now() + '1 day', now() + '2 days');
UPDATE workshops SET status = 'published';
SELECT publish_event(id) FROM events;

SELECT test.be(2);
SELECT book_ticket(id) FROM events;
INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(13));
SELECT id AS other_space FROM create_space('films', 'Films') \gset
INSERT INTO events (id, space_id, title, start_at, end_at)
VALUES (test.id(14), :'other_space', 'Films of Ines Varga', now() + '1 day', now() + '2 days');
SELECT publish_event(test.id(14));
SELECT book_ticket(test.id(14));
SELECT test.be('service_role');
UPDATE events SET end_at = end_at + '1 hour';

SELECT test.be(1);
UPDATE events SET title = 'Tea' WHERE id = test.id(11);
SELECT cancel_event(test.id(12));
UPDATE workshops SET status = 'cancelled';
-- An entry of her own about an event of another space gives her no hold on its copies.
SELECT log_staff_action('read', 'event', test.id(14), :'space', '{"new": {"title": "Ines Varga"}}');
SELECT test.be('none');
DELETE FROM events WHERE id = test.id(12);
DELETE FROM auth.users WHERE id = test.id(1);

SELECT test.equal(array_agg(DISTINCT title COLLATE "C"), '{Films of Ines Varga,Learn with …,Tea with …}')
FROM (SELECT payload ->> 'title' AS title FROM notifications WHERE payload ? 'title') n;
SELECT test.equal(array_agg(DISTINCT payload #>> '{data,title}'), '{Tea with …}') FROM webhook_deliveries WHERE payload -> 'data' ? 'title';

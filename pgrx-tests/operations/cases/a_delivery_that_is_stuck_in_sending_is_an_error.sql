-- modules: spaces
SET session_replication_role = replica;
INSERT INTO spaces.webhooks (id, space_id, target_url, event_types) VALUES (test.id(1), test.id(1), 'https://example.org/hook', '{post.published}');
INSERT INTO spaces.webhook_deliveries (webhook_id, event_type, payload, status, attempts, available_at)
VALUES (test.id(1), 'post.published', '{}', 'sending', 1, now() - interval '2 days');
SELECT test.equal(max(level), 'error') FROM community_core.status() WHERE (check_name, object) = ('queue', 'spaces.webhook_deliveries');

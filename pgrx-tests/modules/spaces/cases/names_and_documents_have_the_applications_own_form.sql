-- modules: spaces
-- slow
-- An application fills a space with its own conventions: slugs with dots, custom types of posts and
-- events, coupon codes with spaces, and JSON documents of its own shape.
\ir ../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
SELECT test.be(1);
UPDATE spaces SET slug = 'node.js_users', feature_flags = '{"chat": {"rollout": 25}}';
SELECT test.equal((SELECT payload #>> '{to,rollout}' FROM feature_flag_audit), '25', 'rollout in the audit entry');
SELECT log_staff_action('Member.Export v2', 'member', NULL, test.id(10));
INSERT INTO space_rules (space_id, type, value, position) VALUES (test.id(10), 'rule', '"Be kind"', 0);
INSERT INTO post_templates (id, space_id, content_type, title) VALUES (test.id(11), test.id(10), 'article', 'Article');
INSERT INTO posts (id, space_id, post_type, template_id, title, content)
VALUES (test.id(20), test.id(10), 'article', test.id(11), 'Kites', '[{"text": "P1 likes bamboo"}]');
SELECT test.equal((SELECT id FROM search('bamboo')), test.id(20));
INSERT INTO events (id, space_id, title, start_at, end_at, price, currency)
VALUES (test.id(21), test.id(10), 'Fair', now() + '8 days', now() + '9 days', 20, 'EUR');
INSERT INTO event_coupons (event_id, code, discount_type, discount_value) VALUES (test.id(21), '50% OFF', 'percent', 50);
SELECT publish_event(test.id(21));
SELECT test.equal(price, 10, 'ticket price with the coupon') FROM book_ticket(test.id(21), '50% off');
INSERT INTO tags (id, space_id, name) VALUES (test.id(12), test.id(10), 'Machine Learning') RETURNING test.equal(name, 'machine learning');
INSERT INTO topic_pages (tag_id, featured_ids)
VALUES (test.id(12), jsonb_build_array(test.id(20), test.id(21), jsonb_build_object('id', test.id(20), 'caption', 'New')));
SELECT test.fails('UPDATE topic_pages SET featured_ids = jsonb_build_array(test.id(99))', '23503', 'no post or event');
INSERT INTO workshops (id, space_id, title, curriculum) VALUES (test.id(30), test.id(10), 'Course', '{"weeks": []}');
INSERT INTO assignments (workshop_id, title, rubric) VALUES (test.id(30), 'Build one', '"It flies"');
INSERT INTO webhooks (space_id, target_url, event_types, secret) VALUES (test.id(10), 'https://example.org', '{Badge:v2}', repeat('s', 32));
INSERT INTO notification_preferences (content_type, channel, preference) VALUES ('Badge:v2', 'email', 'off'), ('Badge:v2', 'sms', 'on');

SELECT test.be('service_role');
SELECT emit_event(test.id(10), 'Badge:v2', '{}'), notify(test.id(1), 'Badge:v2');
INSERT INTO notifications (profile_id, type, channel) VALUES (test.id(1), 'Badge:v2', 'sms');
SELECT test.equal(string_agg(channel, ' ' ORDER BY channel), 'in_app push sms') FROM notifications WHERE type = 'Badge:v2';
SELECT test.equal(count(*), 1, 'webhook deliveries') FROM webhook_deliveries;
INSERT INTO feature_flag_audit (flag_key, change_type, payload) VALUES ('chat', 'enabled', '{}');
INSERT INTO reputation_events (profile_id, space_id, event_type, points) VALUES (test.id(2), test.id(10), 'streak.7-days', 5);
INSERT INTO payment_methods (profile_id, provider, external_id) VALUES (test.id(1), 'PayPal', 'mandate 7');
INSERT INTO payout_accounts (profile_id, provider, external_account_id, kyc_metadata) VALUES (test.id(1), '2Checkout', 'acct 7', '[]');

SELECT test.be('none');
ALTER TABLE privilege_thresholds DROP CONSTRAINT privilege_thresholds_action_check;
INSERT INTO privilege_thresholds (space_id, action, required_points) VALUES (test.id(10), 'upload', 5);
SELECT test.be(n), join_space(test.id(10)) FROM generate_series(2, 3) AS n;
SELECT test.be('none'), test.equal(has_privilege(test.id(n), test.id(10), 'upload'), n = 2) FROM generate_series(2, 3) AS n;
DELETE FROM auth.users WHERE id = test.id(1);
SELECT test.equal((SELECT content #>> '{0,text}' FROM posts), '… likes bamboo');

INSERT INTO automod_rules (space_id, rule_type, config) VALUES (test.id(10), 'first_post', '{"label": "Newcomers"}');
SELECT test.be(3);
INSERT INTO posts (space_id, title) VALUES (test.id(10), 'Hello') RETURNING test.equal(state, 'held');

-- Ada (1) and Ben (2) use all five modules. Ada is Quillfeather first and Wrenfield later.
-- own() marks a text that leaves with her, signed() one that stays without her name. BEN marks what her export must lack.
CREATE TABLE test.entered (marker text);
CREATE FUNCTION test.enter(marker text) RETURNS text LANGUAGE sql SECURITY DEFINER AS 'INSERT INTO test.entered VALUES ($1) RETURNING marker';
CREATE FUNCTION own(place text) RETURNS text LANGUAGE sql RETURN test.enter('ownmark ' || place);
CREATE FUNCTION signed(place text) RETURNS text LANGUAGE sql RETURN test.enter('This ' || place || ' is by Ada Quillfeather, adaq@example.org');

ALTER TABLE auth.users ADD encrypted_password text DEFAULT 'SECRET';
INSERT INTO auth.users (id, email, raw_user_meta_data) VALUES
    (test.id(1), 'adaq@example.org', '{"full_name": "Ada Quillfeather"}'), (test.id(2), 'ben@example.org', '{"full_name": "BEN Marrow"}');

-- founders
INSERT INTO founders.communities VALUES (test.id(10));
INSERT INTO founders.subcommunity_sponsors (community_id, sponsor_user_id, sponsor_name) VALUES (test.id(10), test.id(1), 'Ada Quillfeather');
SELECT test.be(2);
INSERT INTO founders.consent_preferences (category, enabled) SELECT unnest('{directory,messaging,social_feed}'::text[]), true;
INSERT INTO founders.social_feed_posts (id, content) VALUES (test.id(11), 'BEN posts');
SELECT test.be(1), set_config('request.headers', json_build_object('user-agent', own('browser'))::text, false);
INSERT INTO founders.consent_preferences (category, enabled) SELECT unnest('{directory,messaging,social_feed}'::text[]), true;
UPDATE founders.community_profiles SET bio = own('bio') WHERE user_id = auth.uid();
INSERT INTO founders.social_feed_posts (content) VALUES (own('feed post'));
INSERT INTO founders.social_feed_comments (post_id, content) VALUES (test.id(11), own('feed comment'));
INSERT INTO founders.founder_messages (recipient_id, content) VALUES (test.id(2), own('founder message'));

-- forum
SELECT test.be('service_role');
INSERT INTO forum.community_resources (id, title, description, type, category, format, access, file_url, published_at)
VALUES (test.id(20), 'Prices', 'A list', 'guide', 'business', 'pdf', 'free', 'https://example.org/a', now());
SELECT test.be('anon'), set_config('request.headers', json_build_object('user-agent', own('guest'))::text, false);
SELECT forum.download_resource(test.id(20), 'adaq@example.org');
RESET request.headers;
SELECT forum.download_resource(test.id(20), 'ben@example.org');
SELECT test.be(2);
INSERT INTO forum.community_posts (id, content) VALUES (test.id(21), 'BEN posts');
SELECT test.be(1);
SELECT forum.change_name(own('name')), forum.download_resource(test.id(20));
INSERT INTO forum.community_posts (id, content) VALUES (test.id(22), signed('forum post'));
INSERT INTO forum.community_post_replies (post_id, content) VALUES (test.id(21), own('reply'));
INSERT INTO forum.resource_ratings (resource_id, rating, review) VALUES (test.id(20), 4, own('review'));
INSERT INTO forum.reports (target_type, target_id, reason) VALUES ('post', test.id(21), own('forum report'));

-- tenancy
SELECT test.be(2);
SELECT tenancy.create_organization('First', 'first');
SELECT tenancy.invite_member('adaq@example.org');
SELECT id AS organization FROM tenancy.create_organization('Second', 'second') \gset
SELECT tenancy.invite_member('adaq@example.org', 'admin', :'organization') AS invitation \gset
SELECT test.be(1);
SELECT tenancy.accept_invitation(:'invitation');
UPDATE tenancy.profiles SET full_name = own('colleague') WHERE id = auth.uid();
INSERT INTO tenancy.customers (organization_id, name, status) VALUES (:'organization', 'BEN knows this customer', 'active');
SELECT test.be('service_role');
SELECT tenancy.record_ai_usage(:'organization', test.id(1), test.id(30), 'a model', 1, 1, 0.01);

-- spaces
SELECT test.be(2);
SELECT id AS space FROM spaces.create_space('garden', 'Garden') \gset
INSERT INTO spaces.webhooks (space_id, target_url, secret) VALUES (:'space', 'https://example.org/hook', repeat('SECRET', 6));
INSERT INTO spaces.follows (space_id) VALUES (:'space');
INSERT INTO spaces.posts (id, space_id, post_type, title, body) VALUES (test.id(40), :'space', 'question', 'BEN asks', 'Ada? ben@example.org');
SELECT test.be(1);
SELECT spaces.join_space(:'space');
INSERT INTO spaces.posts (id, space_id, title, body, content)
VALUES (test.id(41), :'space', signed('title'), signed('first version'), jsonb_build_object('text', signed('document')));
UPDATE spaces.posts SET body = signed('second version') WHERE id = test.id(41);
INSERT INTO spaces.answers (question_id, body) VALUES (test.id(40), signed('answer'));
INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('post', test.id(40), signed('report'));
SELECT spaces.send_message(test.id(2), own('message')), spaces.delete_message(spaces.send_message(test.id(2), signed('tombstone')));
SELECT id AS her_space FROM spaces.create_space('tea', signed('space')) \gset
UPDATE spaces.spaces SET feature_flags = '{"polls": true}' WHERE id = :'her_space';
INSERT INTO spaces.events (id, space_id, title, venue, start_at, end_at)
VALUES (test.id(42), :'her_space', signed('event'), signed('venue'), now() + '2 days', now() + '3 days');
SELECT spaces.publish_event(test.id(42));
SELECT qr_code FROM spaces.book_ticket(test.id(42)) \gset
SELECT test.be(2);
SELECT spaces.join_space(:'her_space');
SELECT spaces.book_ticket(test.id(42)), spaces.send_message(test.id(1), 'BEN writes');
INSERT INTO spaces.comments (post_id, body) VALUES (test.id(41), 'BEN thanks <@' || test.id(1) || '>');

-- linkup
SELECT test.be('service_role');
SELECT spaces.notify(test.id(2), 'badge.given', jsonb_build_object('by', jsonb_build_object('id', test.id(1), 'name', 'Ada Quillfeather')));
INSERT INTO linkup.regions (id, slug, display_name, state, geometry) VALUES (test.id(50), 'town', 'Town', 'open', '{}');
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(51), test.enter('+14155557001'), repeat('a', 64), 'Ada', 'Quillfeather', '1990-01-01', true, true, true, true),
       (test.id(52), '+14155550102', repeat('b', 64), 'BEN', 'Marrow', '1990-01-01', true, true, true, true);
INSERT INTO linkup.auth_user_map VALUES (test.id(1), test.id(51));
SELECT linkup.start_otp(test.id(51), repeat('c', 64), now() + '1 hour');
UPDATE linkup.users SET state = 'verified';
UPDATE linkup.users SET state = 'interviewing';
UPDATE linkup.users SET state = 'active';
INSERT INTO linkup.region_memberships (user_id, region_id, status) SELECT id, test.id(50), 'active' FROM linkup.users;
INSERT INTO linkup.entitlements (user_id, eligible_to_participate, eligible_to_initiate) SELECT id, true, true FROM linkup.users;
SELECT linkup.create_linkup(test.id(51), test.id(50), jsonb_build_object('activity_key', 'coffee', 'time_window', signed('brief')),
                            'a meeting', now() + '2 days', now() + '1 day');
UPDATE linkup.linkups SET venue = jsonb_build_object('name', own('home'));
SELECT linkup.ingest_sms('SM0', 'rcs:+14155550102', '+15005550199', NULL, NULL, NULL);
SELECT linkup.ingest_sms('SM1', 'whatsapp:+14155557001', '+15005550199', NULL, NULL, NULL),
       linkup.ingest_sms('SM2', 'rcs:+14155557002', '+15005550199', NULL, NULL, NULL);
INSERT INTO linkup.stripe_customers (user_id, stripe_customer_id) VALUES (test.id(51), 'cus_1'), (test.id(52), 'cus_12');
SELECT linkup.ingest_stripe_event('evt_1', 'charge.succeeded', '{"data": {"object": {"customer": "cus_1", "name": "Quillfeather"}}}'),
       linkup.ingest_stripe_event('evt_2', 'charge.succeeded', '{"data": {"object": {"customer": "cus_12", "name": "BEN"}}}');
INSERT INTO linkup.domain_events (entity_type, entity_id, event_type, payload)
VALUES ('region', test.id(50), 'joined', jsonb_build_object('user', test.id(51), 'name', 'Quillfeather'));
INSERT INTO linkup.safety_reports (reporter_user_id, reported_user_id, report_type, details) VALUES (test.id(52), test.id(51), 'rude', '{"a": "BEN"}');
SELECT test.be(1);
INSERT INTO linkup.safety_reports (reported_user_id, report_type, details) VALUES (test.id(52), 'rude', jsonb_build_object('a', signed('complaint')));

-- The new name, address and number.
SELECT test.be('service_role');
UPDATE auth.users SET email = test.enter('adaw@example.org'), raw_user_meta_data = '{"full_name": "Ada Wrenfield"}' WHERE id = test.id(1);
UPDATE linkup.users SET last_name = 'Wrenfield', phone_e164 = test.enter('+14155557002') WHERE id = test.id(51);
SELECT test.be(1);
UPDATE spaces.profiles SET display_name = 'Ada Wrenfield' WHERE id = auth.uid();
UPDATE founders.community_profiles SET display_name = 'Ada Wrenfield' WHERE user_id = auth.uid();
INSERT INTO spaces.comments (post_id, body) VALUES (test.id(40), test.enter('Now I am Ada Wrenfield'));
UPDATE spaces.events SET start_at = start_at + '1 hour';

-- Moderation.
SELECT test.be(2);
INSERT INTO forum.reports (target_type, target_id, reason) VALUES ('post', test.id(22), 'BEN reports');
INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('post', test.id(41), 'BEN reports'), ('profile', test.id(1), 'BEN reports');
SELECT id AS sanction FROM spaces.sanction_content('answer', (SELECT id FROM spaces.answers), 'quarantine', 'Too loud') \gset
UPDATE spaces.notifications SET read_at = now();
SELECT spaces.sanction(test.id(1), 'shadow_ban', 'BEN hides her', :'space');
SELECT test.be(1);
SELECT spaces.appeal_sanction(:'sanction', signed('appeal'));
SELECT test.be('none');

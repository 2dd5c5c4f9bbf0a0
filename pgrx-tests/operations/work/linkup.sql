-- The triggers and jobs of linkup that find a user's rows by a number, a message or a Stripe customer.
SELECT community_core.install_module('linkup');
CREATE FUNCTION id(n int) RETURNS uuid IMMUTABLE RETURN md5(n::text)::uuid;
CREATE FUNCTION phone(n int) RETURNS text IMMUTABLE RETURN '+1202' || 5550000 + n;
-- data
INSERT INTO linkup.regions (id, slug, display_name, state, geometry) VALUES (id(0), 'town', 'Town', 'open', '{"zips": ["0150"]}');
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, state, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT id(n), phone(n), md5(phone(n)), 'Jo', 'Doe', '1990-01-01', 'active', true, true, true, true FROM generate_series(1, <n>) n;
INSERT INTO linkup.region_memberships (user_id, region_id, status) SELECT id, id(0), 'active' FROM linkup.users;
INSERT INTO linkup.entitlements (user_id, eligible_to_participate, eligible_to_initiate, source) SELECT id, true, true, 'gift' FROM linkup.users;
INSERT INTO linkup.stripe_customers (user_id, stripe_customer_id) SELECT id(n), 'cus_' || n FROM generate_series(1, <n>) n;
INSERT INTO linkup.sms_messages (user_id, direction, from_e164, to_e164, twilio_message_sid)
SELECT id(n), 'out', phone(0), phone(n), 'SM' || n FROM generate_series(1, <n>) n;
INSERT INTO linkup.linkups (id, initiator_user_id, region_id, brief, linkup_create_key, event_time)
SELECT id(n), id(n), id(0), '{"activity_key": "tea"}', 'tea' || n, now() + '1 day' FROM generate_series(1, <n> / 2) n;
INSERT INTO linkup.safety_holds (user_id, state, applied_at, expires_at)
SELECT id(n), 'soft_hold', now() - interval '9 days', now() - interval '1 day' FROM generate_series(1, <n> / 2) n;
-- operations
one: INSERT INTO linkup.sms_messages (direction, from_e164, to_e164, twilio_message_sid) VALUES ('in', phone(<i>), phone(0), 'SMnew<i>')
one: INSERT INTO linkup.message_events (event_type, payload) VALUES ('delivered', '{"MessageSid": "SM<i>"}')
one: SELECT linkup.ingest_stripe_event('evt_<i>', 'charge.succeeded', '{"created": 1, "data": {"object": {"id": "ch_<i>", "customer": "cus_<i>"}}}')
one: SELECT linkup.ingest_stripe_event('evt_cs_<i>', 'checkout.session.completed', jsonb_build_object('data', jsonb_build_object('object', jsonb_build_object('client_reference_id', id(<i>)))))
one: INSERT INTO linkup.otp_sessions (user_id, otp_hash, expires_at) VALUES (id(<i>), md5('<i>'), now())
one: DELETE FROM linkup.entitlements WHERE user_id = id(<i>)
one: INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES (id(<i>), id(<i> + 10))
one: INSERT INTO linkup.user_strikes (user_id, strike_type, points, window_start, window_end) VALUES (id(<i>), 'rude', 6, now(), now() + '1 year')
one: UPDATE linkup.users SET birthday = current_date - 4000 WHERE id = id(<i>)
one: UPDATE linkup.safety_holds SET state = 'hard_hold' WHERE user_id = id(<i>)
all: SELECT linkup.delete_user(id(<n> - <i>)); DELETE FROM linkup.users WHERE id = id(<n> - <i>)
all: SELECT linkup.release_expired_holds(), linkup.expire_due(), linkup.retry_stripe_events(), linkup.entitle_subscribers()

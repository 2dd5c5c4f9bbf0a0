-- modules: linkup
-- The service takes a user from registration to a first LinkUp and deletion. It uses its own hash
-- formats, and adds its own keys to the JSON documents.
SET search_path = linkup;
SELECT test.be('service_role');
INSERT INTO regions (id, slug, display_name, geometry) VALUES (test.id(1), 'north', 'North', '{}');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent, region_id)
VALUES (test.id(1), '+14155550101', encode(sha256('phone'), 'base64'), 'Ada', 'Lind', '1990-01-01', true, true, true, true, test.id(1));

SELECT test.fails($$SELECT start_otp(test.id(1), '12345678', now())$$, '23514');
SELECT start_otp(test.id(1), md5('salt') || '$' || md5('code'), now() + '1 hour');
SELECT test.holds(verify_otp(test.id(1), md5('salt') || '$' || md5('code')));
SELECT test.fails($$INSERT INTO magic_links (user_id, token_hash, purpose, expires_at) VALUES (test.id(1), 'abc', 'home', now())$$, '23514');
INSERT INTO magic_links (user_id, token_hash, purpose, expires_at) VALUES (test.id(1), encode(sha512('token'), 'base64'), 'home', now() + '1 hour');
SELECT test.equal(count(*), 1, 'magic links consumed') FROM consume_magic_link(encode(sha512('token'), 'base64'), 'home');

INSERT INTO region_memberships (user_id, region_id, status) VALUES (test.id(1), test.id(1), 'waitlisted');
SELECT test.equal(region_id, test.id(1), 'a waitlist leaves the region of the registration') FROM users;

INSERT INTO profiles (user_id) VALUES (test.id(1));
UPDATE profiles SET state = 'complete_mvp',
    fingerprint = '{"version": 2, "Early riser": {"answer": ["yes"], "freshness_days": 0.5}, "social_pace": {"range_value": null, "confidence": 1}}',
    activity_patterns = '[{"activity_key": "Board games", "asked_by": "sms", "constraints": {"quiet": true, "radius_km": 5}}]',
    boundaries = '{"no_thanks": ["late nights", "late nights"], "asked": true}';
UPDATE profiles SET state = 'partial';
SELECT test.fails($$UPDATE profiles SET fingerprint = '{"Early riser": {"range_value": 7}}'$$, '23514', 'Early riser.range_value');
SELECT test.fails($$UPDATE profiles SET boundaries = jsonb_build_object('no_thanks', ARRAY[repeat('x', 201)])$$, '23514', 'short text');
INSERT INTO safety_incidents (incident_type, severity) VALUES ('spam', 80);

UPDATE regions SET state = 'open';
UPDATE region_memberships SET status = 'active';
UPDATE users SET state = 'interviewing';
UPDATE users SET state = 'active';
INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate) VALUES (test.id(1), true, true);
SELECT test.equal(max_size, 8, 'max_size derived from the brief') FROM create_linkup(test.id(1), test.id(1), jsonb_build_object(
    'activity_key', test.id(1), 'note', 'Ring at Ada Lind', 'group_size', '{"min": 8, "ideal": 8}'::jsonb), 'first');

UPDATE linkups SET venue = '"Library"', lock_version = lock_version + 1 WHERE lock_version = 0;
UPDATE linkups SET venue = '"Harbour"', lock_version = lock_version + 1 WHERE lock_version = 0;
SELECT test.equal(venue, '"Library"', 'one of two writers of a version wins') FROM linkups;
UPDATE linkups SET lock_version = 0 RETURNING test.equal(lock_version, 1, 'it never falls');

SELECT delete_user(test.id(1));
SELECT test.holds(brief::text !~ 'Ada|Lind', 'the erasure reaches further keys of a brief') FROM linkups;

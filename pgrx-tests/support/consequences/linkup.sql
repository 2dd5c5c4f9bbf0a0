-- A full LinkUp with a waitlist.
\ir table.sql
SET search_path = linkup;
INSERT INTO regions (id, slug, display_name, state, geometry) VALUES (test.id(9), 'town', 'Town', 'open', '{"zips": ["0150"]}');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+1202555010' || n, phone_hash('+1202555010' || n, 'pepper'), 'P' || n, 'Example', '1990-01-01', true, true, true, true
FROM generate_series(1, 6) AS n;
INSERT INTO auth_user_map (user_id, auth_user_id) SELECT id, id FROM users;
UPDATE users SET state = 'verified';
UPDATE users SET state = 'interviewing';
UPDATE users SET state = 'active';
INSERT INTO region_memberships (user_id, region_id, status) SELECT id, test.id(9), 'active' FROM users;
INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate, source) SELECT id, id <> test.id(5), true, 'gift' FROM users;
-- Person 1 initiates, 2 has accepted, 3 waits, 4 has not answered, and 5 has not paid.
SELECT create_linkup(test.id(1), test.id(9), '{"activity_key": "coffee", "time_window": "SAT", "group_size": {"min": 2, "max": 2}}',
                     'coffee', now() + interval '8 hours', now() + interval '1 day');
CREATE FUNCTION test.linkup() RETURNS uuid SECURITY DEFINER RETURN (SELECT id FROM linkups);
CREATE FUNCTION test.invite(n integer) RETURNS uuid RETURN (SELECT id FROM linkup_invites WHERE invited_user_id = test.id(n));
SELECT invite_user(test.linkup(), test.id(n), 'first' || n) FROM generate_series(2, 5) AS n;
SELECT broadcast(test.linkup());
SELECT accept_invite(test.invite(n)) FROM generate_series(2, 3) AS n;

-- A LinkUp from invitation to contact, as an application's requests play it.
-- Run it in a database with the module linkup:  psql -d mydb -f examples/linkup/invitation_to_contact.sql
-- docs/modules/linkup.md explains each step.
\set ON_ERROR_STOP on

-- 1. Four people register.
INSERT INTO auth.users (id)
SELECT ('00000000-0000-4000-a000-00000000000' || n)::uuid
FROM generate_series(1, 4) n;
SET ROLE service_role;
SET request.jwt.claims = '{"role": "service_role"}';
SET search_path = linkup;
INSERT INTO regions (id, slug, display_name, state, geometry)
VALUES ('00000000-0000-4000-8000-00000000000f', 'oslo', 'Oslo', 'open',
    '{"zips": ["0150"]}');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday,
    sms_consent, age_consent, terms_consent, privacy_consent)
SELECT ('00000000-0000-4000-8000-00000000000' || n)::uuid, phone,
    phone_hash(phone, 'the application''s secret'), name, 'Berg', '1990-01-01',
    true, true, true, true
FROM (VALUES (1, 'Ada', '+4740000001'), (2, 'Bob', '+4740000002'), (3, 'Cleo',
    '+4740000003'), (4, 'Dan', '+4740000004')) AS person (n, name, phone);
INSERT INTO auth_user_map (user_id, auth_user_id)
SELECT id, replace(id::text, '-8000-', '-a000-')::uuid FROM users;
UPDATE users SET state = 'verified';      -- verify_otp does this
UPDATE users SET state = 'interviewing';  -- the interview
UPDATE users SET state = 'active';
INSERT INTO region_memberships (user_id, region_id, status)
SELECT id, '00000000-0000-4000-8000-00000000000f', 'active' FROM users;
INSERT INTO entitlements (user_id, eligible_to_participate,
    eligible_to_initiate, source) SELECT id, true, true, 'gift' FROM users;

-- 2. Ada calls people together for coffee, and the server invites three. There are places for three, Ada included.
SELECT id AS linkup FROM create_linkup(
    initiator_user_id => '00000000-0000-4000-8000-000000000001',
    region_id => '00000000-0000-4000-8000-00000000000f',
    brief => '{"activity_key": "coffee", "time_window": "SAT_MORNING",
               "group_size": {"min": 2, "max": 3}}',
    linkup_create_key => 'coffee-1',
    event_time => now() + interval '2 days') \gset
SELECT count(invite_user(:'linkup', id, 'coffee-1:' || first_name)) AS invited
FROM users WHERE first_name <> 'Ada';
SELECT broadcast(:'linkup', now() + interval '1 day') AS sent;

-- 3. Bob, Cleo and Dan accept. Dan is too late for a place and waits.
SET ROLE authenticated;
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000002"}';
SELECT accept_invite(id) AS bob FROM linkup_invites;
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000003"}';
SELECT accept_invite(id) AS cleo FROM linkup_invites;
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000004"}';
SELECT accept_invite(id) AS dan FROM linkup_invites;

-- 4. Cleo cannot come, so Dan moves up. Ada fixes the group, which now sees its first names.
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000003"}';
SELECT leave(:'linkup') AS cleo;
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000001"}';
SELECT state FROM lock_linkup(:'linkup', expected_lock_version => 0);
SELECT first_name, role FROM my_group ORDER BY first_name;

-- 5. They meet. Here the server moves the meeting into the past instead of waiting for two days.
SET ROLE service_role;
SET request.jwt.claims = '{"role": "service_role"}';
UPDATE linkups SET event_time = now() - interval '1 hour' WHERE id = :'linkup';
SELECT state FROM complete(:'linkup');

-- 6. Ada and Bob say that they were there, and that they want to stay in touch. Each of them then has the other's number.
SET ROLE authenticated;
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000001"}';
INSERT INTO linkup_outcomes (linkup_id, attendance_response, do_again)
VALUES (:'linkup', 'attended', true);
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000002"}';
INSERT INTO linkup_outcomes (linkup_id, attendance_response, do_again)
VALUES (:'linkup', 'attended', true);
INSERT INTO contact_exchange_choices (linkup_id, target_user_id, choice)
SELECT linkup_id, user_id, true FROM met_people;
SELECT count(*) AS contacts_of_bob FROM my_contacts;
SET request.jwt.claims = '{"sub": "00000000-0000-4000-a000-000000000001"}';
INSERT INTO contact_exchange_choices (linkup_id, target_user_id, choice)
SELECT linkup_id, user_id, true FROM met_people;
SELECT first_name, last_name, phone_e164 FROM my_contacts;

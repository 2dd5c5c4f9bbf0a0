-- Creates four active users, 801 to 804, and three past meetings, 1 to 3, that all of them attended.
SET search_path = linkup;
SET session_replication_role = replica;
INSERT INTO auth.users (id) SELECT test.id(800 + n) FROM generate_series(1, 4) n;
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, state, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+14155550' || n, repeat(n::text, 20), 'Ada', 'Low', '1990-01-01', 'active', true, true, true, true
FROM generate_series(801, 804) n;
INSERT INTO auth_user_map (auth_user_id, user_id) SELECT test.id(n), test.id(n) FROM generate_series(801, 804) n;
INSERT INTO regions (id, slug, display_name, state, geometry) VALUES (test.id(800), 'meetings', 'Town', 'open', '{}');
INSERT INTO region_memberships (user_id, region_id, status) SELECT test.id(n), test.id(800), 'active' FROM generate_series(801, 804) n;
INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate, source)
SELECT test.id(n), true, true, 'gift' FROM generate_series(801, 804) n;
INSERT INTO linkups (id, initiator_user_id, region_id, state, brief, linkup_create_key, event_time, locked_at)
SELECT test.id(m), test.id(801), test.id(800), 'completed', '{"activity_key": "walk"}', 'walk ' || m, now() - interval '1 day', now()
FROM generate_series(1, 3) m;
INSERT INTO linkup_participants (linkup_id, user_id, role, status)
SELECT test.id(m), test.id(n), 'participant', 'attended' FROM generate_series(1, 3) m, generate_series(801, 804) n;
RESET session_replication_role;

CREATE FUNCTION test.say(meeting integer, chooser integer, target integer, answer boolean) RETURNS void LANGUAGE sql AS $$
    INSERT INTO linkup.contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice)
    VALUES (test.id(meeting), test.id(chooser), test.id(target), answer)
    ON CONFLICT (linkup_id, chooser_user_id, target_user_id) DO UPDATE SET choice = excluded.choice
$$;

CREATE FUNCTION test.contacts_of(person integer) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    numbers text;
BEGIN
    PERFORM test.be(person);
    SELECT coalesce(string_agg(right(phone_e164, 3), ' ' ORDER BY phone_e164), '') INTO numbers FROM linkup.my_contacts;
    PERFORM test.be('none');
    RETURN numbers;
END $$;

-- Returns a LinkUp of tomorrow that the guest has accepted.
CREATE FUNCTION test.plan(host integer, guest integer) RETURNS uuid LANGUAGE plpgsql SET search_path = linkup AS $$
DECLARE
    meeting CONSTANT uuid := (create_linkup(test.id(host), test.id(800), '{"activity_key": "tea"}', gen_random_uuid()::text, now() + interval '1 day')).id;
BEGIN
    PERFORM broadcast(meeting, now() + interval '1 hour');
    PERFORM accept_invite(id) FROM invite_user(meeting, test.id(guest), meeting::text);
    RETURN meeting;
END $$;

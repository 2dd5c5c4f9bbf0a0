-- modules: linkup
-- Two people who have met change and delete their choices at random, and get new phone numbers.
SET search_path = linkup;
SET session_replication_role = replica;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, state, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+1415555010' || n, repeat(n::text, 64), 'Ada', 'Low', '1990-01-01', 'active', true, true, true, true FROM generate_series(1, 2) n;
INSERT INTO auth_user_map (auth_user_id, user_id) SELECT id, id FROM users;
INSERT INTO regions (id, slug, display_name, state, geometry) VALUES (test.id(1), 'town', 'Town', 'open', '{}');
INSERT INTO linkups (id, initiator_user_id, region_id, state, brief, linkup_create_key, event_time, locked_at)
VALUES (test.id(1), test.id(1), test.id(1), 'completed', '{"activity_key": "walk"}', 'walk', now() - interval '1 day', now());
INSERT INTO linkup_participants (linkup_id, user_id, role, status) SELECT test.id(1), id, 'participant', 'attended' FROM users;
RESET session_replication_role;

CREATE FUNCTION test.shown_to(person integer) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    shown bigint;
BEGIN
    PERFORM test.be(person);
    shown := (SELECT count(phone_e164) FROM my_contacts) + (SELECT count(*) FROM contact_exchanges);
    PERFORM test.be('none');
    RETURN shown;
END $$;

INSERT INTO contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice)
SELECT test.id(1), test.id(n), test.id(3 - n), true FROM generate_series(1, 2) n;
SELECT setseed(0.139);
DO $$
DECLARE
    answers boolean[] := '{true,true}';
    person integer;
BEGIN
    FOR round IN 1..60 LOOP
        person := 1 + floor(random() * 2);
        answers[person] := (ARRAY[true, true, false, NULL])[1 + floor(random() * 4)];
        IF answers[person] IS NULL THEN
            DELETE FROM contact_exchange_choices WHERE chooser_user_id = test.id(person);
        ELSE
            PERFORM test.be(person);
            INSERT INTO contact_exchange_choices (linkup_id, target_user_id, choice) VALUES (test.id(1), test.id(3 - person), answers[person])
            ON CONFLICT (linkup_id, chooser_user_id, target_user_id) DO UPDATE SET choice = excluded.choice;
        END IF;
        PERFORM test.equal(test.shown_to(n), CASE answers WHEN '{true,true}' THEN 2 ELSE 0 END, answers::text) FROM generate_series(1, 2) n;
        PERFORM test.equal(count(*), 1, 'the row is kept') FROM contact_exchanges;
    END LOOP;
END $$;
DELETE FROM contact_exchange_choices;
SELECT test.equal(test.shown_to(1), 0, 'both choices are deleted');

-- An exchange from before the module may never have had choices. That is certain only if members cannot delete them.
DELETE FROM linkup_private.latest_answers;
UPDATE contact_exchanges SET created_at = '2020-01-01';
SELECT test.equal(test.shown_to(1), 2, 'an adopted exchange');
GRANT DELETE ON contact_exchange_choices TO authenticated;
SELECT test.equal(test.shown_to(1), 0, 'members can delete choices');

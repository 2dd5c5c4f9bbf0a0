-- modules: linkup
-- A signed-in LinkUp user calls delete_user with an id that is not their own.
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(11), '+15550000001', repeat('a', 64), 'Ada', 'Lovelace', '1990-01-01', true, true, true, true);
INSERT INTO linkup.auth_user_map (auth_user_id, user_id) VALUES (test.id(1), test.id(11));
SELECT test.be('authenticated', test.id(1));
SELECT test.fails($$SELECT linkup.delete_user(test.id(12))$$, '42501', 'you are not user .* Use your own id, which current_user_id\(\) returns');

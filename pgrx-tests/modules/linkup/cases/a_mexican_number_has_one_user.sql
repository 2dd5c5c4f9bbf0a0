-- modules: linkup
-- A user registers with a Mexican number in its old +521 form. A second registration uses another
-- spelling of the same number.
SET search_path = linkup;
CREATE PROCEDURE test.register(phone text) LANGUAGE sql AS $$
    INSERT INTO users (phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
    VALUES (phone, phone_hash(phone, 'pepper'), 'Ana', 'Paz', '1990-01-01', true, true, true, true)
$$;
CALL test.register('+5215512345671');
SELECT test.fails($$CALL test.register('+52 1 55 1234 5671')$$, '23505');
UPDATE users SET phone_e164 = '+525512345671';

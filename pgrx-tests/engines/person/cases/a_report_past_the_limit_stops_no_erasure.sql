-- modules: linkup
-- slow
-- A user's safety report contains their name in JSON that is nested 500 levels deep, beyond today's
-- limit. The user is deleted.
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(1), '+14155550101', repeat('a', 64), 'Jo', 'Low', '1990-01-01', true, true, true, true);
-- Release 0.2.0 accepted any depth.
ALTER TABLE linkup.safety_reports DISABLE TRIGGER USER;
INSERT INTO linkup.safety_reports (reporter_user_id, report_type, details)
VALUES (test.id(1), 'rude', concat(repeat('[', 500), '"Jo"', repeat(']', 500))::jsonb);
ALTER TABLE linkup.safety_reports ENABLE TRIGGER USER;
SELECT test.be('service_role');
SELECT test.holds(linkup.delete_user(test.id(1)));
SELECT test.equal(btrim(details::text, '[]'), '"[deleted]"') FROM linkup.safety_reports;

-- modules: linkup
-- Two users have Mexican numbers, one stored as +52 and one with the old mobile prefix +521.
-- Messages use both forms, and the first user withdraws SMS consent.
SET search_path = linkup;
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), phone, repeat(n::text, 64), 'Ana', 'Paz', '1990-01-01', true, true, true, true
FROM (VALUES (1, '+525512345671'), (2, '+5215512345672')) AS person (n, phone);
SELECT test.equal((ingest_sms(address, address, '+14155550199', '\x01', NULL, NULL)).user_id, test.id(n), address)
FROM (VALUES (1, 'whatsapp:+5215512345671'), (1, '+52 1 55 1234 5671'), (2, '+5215512345672'), (2, '+52 1 55 1234 5672'), (2, '+525512345672'),
             (NULL, '+5215512345673')) AS message (n, address);
SELECT enqueue_sms('before', NULL, 'whatsapp:+5215512345671', 'notice', '\x01', NULL, NULL);
UPDATE users SET sms_consent = false WHERE id = test.id(1);
SELECT enqueue_sms('after', NULL, 'whatsapp:+5215512345671', 'notice', '\x01', NULL, NULL);
SELECT test.equal(count(*), 2, 'jobs stopped for lack of consent') FROM sms_outbound_jobs WHERE last_error = 'no sms_consent';

-- modules: linkup
-- A user writes over WhatsApp and RCS, and the status callbacks of an outgoing message arrive out
-- of order. Then the user is deleted.
SET search_path = linkup;
SELECT test.be('service_role');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(1), '+14155550101', repeat('a', 64), 'Ada', 'Low', '1990-01-01', true, true, true, true);
SELECT test.equal(m.user_id, test.id(1), channel)
FROM unnest('{whatsapp:,rcs:}'::text[]) channel, ingest_sms(channel, channel || '+14155550101', '+14155550199', NULL, NULL, NULL) m;

PREPARE report(text, text) AS
    INSERT INTO sms_messages (direction, from_e164, to_e164, twilio_message_sid, status, last_status_at)
    VALUES ('out', '+14155550199', '+14155550101', 'SM1', $1, now())
    ON CONFLICT (twilio_message_sid) DO UPDATE SET status = excluded.status, last_status_at = excluded.last_status_at
    RETURNING test.equal(status, $2), test.equal(last_status_at = now(), $1 = $2);
EXECUTE report('queued', 'queued');
EXECUTE report('delivered', 'delivered');
EXECUTE report('sent', 'delivered');
EXECUTE report('read', 'read');
EXECUTE report('delivered', 'read');

SELECT delete_user(test.id(1));
SELECT test.equal(count(*), 0, 'messages that contain the number') FROM sms_messages m WHERE m::text ~ '14155550101';

-- modules: linkup
-- slow
\ir ../../../support/consequences/table.sql
SET search_path = linkup;
-- User 2 has a code for ten minutes and an invite for five hours, to a LinkUp in eight hours. A text of each purpose waits.
INSERT INTO regions (id, slug, display_name, state, geometry) VALUES (test.id(9), 'oslo', 'Oslo', 'open', '{"zips": ["0150"]}');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+1415555010' || n, repeat(n::text, 64), 'Ada', 'Low', '1990-01-01', true, true, true, true FROM generate_series(1, 2) n;
UPDATE users SET state = 'verified';
UPDATE users SET state = 'interviewing';
UPDATE users SET state = 'active';
INSERT INTO region_memberships (user_id, region_id, status) SELECT id, test.id(9), 'active' FROM users;
INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate) SELECT id, true, true FROM users;
SELECT create_linkup(test.id(1), test.id(9), '{"activity_key": "coffee", "time_window": "x"}', 'coffee', event_time => now() + '8 hours');
SELECT invite_user(id, test.id(2), 'invite'), broadcast(id, now() + '5 hours') FROM linkups;
SELECT start_otp(test.id(2), repeat('c', 64), now() + '10 minutes');
SELECT enqueue_sms(purpose, test.id(2), '+14155550102', purpose, '\x01', NULL, NULL) FROM unnest('{otp,invite,reminder,notice}'::text[]) purpose;
\set later 'SET LOCAL test.delay = '
\set lock 'SELECT accept_invite(id) FROM linkup_invites; SELECT lock_linkup(id, 0) FROM linkups; '
\set move 'UPDATE users SET phone_e164 = ''+14155550109'' WHERE id = test.id(2); '
\set scheduled 'DELETE FROM sms_outbound_jobs WHERE purpose <> ''reminder''; UPDATE sms_outbound_jobs SET available_at = now() + ''3 days''; ' :later '''3 days''; '
SET test.delay = '0';

INSERT INTO test.things VALUES ('claimed', $$SELECT purpose FROM claim_sms_jobs(9, now() + current_setting('test.delay')::interval)$$);
INSERT INTO test.causes
SELECT way || cause, claimed
FROM unnest(ARRAY['', 'UPDATE sms_outbound_jobs SET user_id = NULL; ']) AS way, (VALUES
    ('SELECT', 'invite notice otp reminder'),
    (:'move', '-'),
    ('UPDATE users SET sms_consent = false', '-'),
    ('SELECT delete_user(test.id(2))', '-'),
    ($$UPDATE users SET state = 'suspended' WHERE id = test.id(2)$$, 'notice otp'),
    ($$SELECT verify_otp(test.id(2), repeat('c', 64))$$, 'invite notice reminder'),
    (:'later' || $$'11 minutes'$$, 'invite notice reminder'),
    (:'later' || $$'6 hours'$$, 'notice reminder'),
    (:'lock', 'notice otp reminder'),
    (:'lock' || :'later' || $$'9 hours'$$, 'notice'),
    ('SELECT decline_invite(id) FROM linkup_invites', 'notice otp'),
    ('SELECT cancel(id) FROM linkups', 'notice otp'),
    ($$DELETE FROM otp_sessions; DELETE FROM linkups; $$ || :'later' || $$'2 hours'$$, 'invite notice reminder'),
    ($$DELETE FROM otp_sessions; DELETE FROM linkups; $$ || :'later' || $$'2 days'$$, 'notice'),
    ($$UPDATE sms_outbound_jobs SET expires_at = CASE purpose WHEN 'otp' THEN 'infinity' ELSE now() END; $$ || :'later' || $$'1 hour'$$, 'otp')
) AS causes (cause, claimed);
INSERT INTO test.causes VALUES
    (:'move' || $$SELECT enqueue_sms('stale', test.id(2), '+14155550102', 'notice', NULL, NULL, NULL)$$, '-'),
    (:'move' || $$SELECT enqueue_sms('warning', NULL, '+14155550102', 'number_changed', NULL, NULL, NULL)$$, 'number_changed'),
    (:'move' || $$SELECT test.holds(NOT verify_otp(test.id(2), repeat('c', 64)))$$, '-'),
    ($$SELECT enqueue_sms('again', test.id(2), '+14155550102', 'otp', NULL, NULL, NULL)$$, 'invite notice otp reminder'),
    ($$SELECT cancel(id) FROM linkups; SELECT enqueue_sms('canceled', test.id(2), '+14155550102', 'reminder', NULL, NULL, NULL)$$, 'notice otp reminder'),
    ($$UPDATE otp_sessions SET expires_at = now() - interval '20 days'$$, 'invite notice otp reminder'),
    ($$UPDATE linkup_invites SET expires_at = now() - interval '1 day'$$, 'invite notice otp reminder'),
    (:'lock' || :'scheduled', 'reminder'),
    (:'lock' || :'scheduled' || $$SELECT claim_sms_jobs(9, now() + '3 days'); $$ || :'later' || $$'73 hours'$$, 'reminder'),
    (:'lock' || :'scheduled' || 'SELECT cancel(id) FROM linkups', '-'),
    (:'later' || $$'91 days'$$, '-'),
    ($$SELECT enqueue_sms('nowhere', NULL, 'n/a', 'notice', NULL, NULL, NULL)$$, '23514'),
    ($$SELECT enqueue_sms('no body', NULL, '+14155550102', 'notice', NULL, '\x01', NULL)$$, '23514');
CALL test.check_causes();

INSERT INTO linkup_reminders (linkup_id, user_id, reminder_type, scheduled_for, idempotency_key)
SELECT id, test.id(2), kind, now() + after::interval, kind FROM linkups, (VALUES ('before', '1 hour'), ('feedback', '9 hours')) AS r (kind, after);
INSERT INTO test.things VALUES
    ('due', $$SELECT reminder_type FROM due_reminders(9, now() + current_setting('test.delay')::interval)$$),
    ('pending', $$SELECT reminder_type FROM linkup_reminders WHERE status = 'pending'$$);
INSERT INTO test.causes VALUES
    (:'lock' || :'later' || $$'2 hours'$$, 'before | before feedback'),
    (:'lock' || :'later' || $$'10 hours'$$, 'feedback | before feedback'),
    (:'lock' || $$SELECT expire_due(now() + '10 hours')$$, '- | feedback'),
    (:'lock' || $$SELECT complete(id, now() + '10 hours') FROM linkups$$, '- | feedback');
CALL test.check_causes();

SELECT test.equal(array_agg(purpose), '{notice}', 'withheld jobs take no place in a batch') FROM claim_sms_jobs(1, now() + '2 days');
SELECT test.equal(max(level), 'ok') FROM community_core.status() WHERE (check_name, object) = ('queue', 'linkup.sms_outbound_jobs');

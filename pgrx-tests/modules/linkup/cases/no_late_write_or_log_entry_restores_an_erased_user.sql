-- modules: linkup
-- slow
-- User 2, Zebulon with the number +12025550102, is erased. Webhooks, staff and retention then write
-- rows about him, and each table is searched for his name and number.
\ir ../../../support/consequences/linkup.sql
\ir ../../../support/race.sql
UPDATE users SET first_name = 'Zebulon' WHERE id = test.id(2);
INSERT INTO profiles (user_id) VALUES (test.id(2));
INSERT INTO admin_users (email, role) VALUES ('ops@example.org', 'ops');
SELECT link_stripe_customer(test.id(2), 'cus_2');
CREATE VIEW test.holders AS SELECT relname FROM pg_class
WHERE CASE WHEN relkind = 'r' AND relnamespace::regnamespace::text LIKE 'linkup%'
           THEN table_to_xml(oid, true, false, '')::text ~ 'Zebulon|2025550102' END;
CREATE FUNCTION test.event(type text, object text) RETURNS text RETURN format(
    $$SELECT linkup.ingest_stripe_event(%L, %1$L, '{"created": 1, "data": {"object": {"name": "Zebulon", %s}}}'); $$, type, object);
\set erase 'SELECT test.be(''service_role''); SELECT delete_user(test.id(2)); '
\set remove 'DELETE FROM users WHERE id = test.id(2); '
\set queue 'SELECT linkup.enqueue_sms(''bye'', test.id(2), ''+12025550102'', ''farewell'', ''\\x01'', NULL, NULL); '
\set claim :queue 'SELECT claim_sms_jobs(1); '
\set finish 'SELECT finish_sms_job(id, 1, ''SM1'') FROM sms_outbound_jobs; '
\set callback 'INSERT INTO sms_messages (direction, from_e164, to_e164, twilio_message_sid, status) VALUES (''out'', ''+12025550199'', ''+12025550102'', ''SM1'', ''delivered'') ON CONFLICT (twilio_message_sid) DO UPDATE SET to_e164 = excluded.to_e164, user_id = excluded.user_id; '

INSERT INTO test.things VALUES ('tables', 'TABLE test.holders'),
    ('bodies', 'SELECT id FROM sms_outbound_jobs WHERE body_ciphertext IS NOT NULL OR status = ''pending''');
INSERT INTO test.causes VALUES ('SELECT', 'users | -');
INSERT INTO test.causes SELECT unnest(ARRAY[
    :'claim' || :'finish' || :'erase' || :'callback' || :'callback',
    :'claim' || :'erase' || :'finish' || :'callback',
    :'claim' || :'erase' || :'callback' || :'finish',
    :'claim' || :'finish' || :'erase' || :'remove' || :'callback' || :'callback',
    :'claim' || :'finish' || :'erase' || :'remove'
        || $$INSERT INTO message_events (event_type, payload) VALUES ('status', '{"MessageSid": "SM1", "To": "+12025550102"}')$$,
    :'erase' || :'remove' || test.event('customer.deleted', '"id": "cus_2"'),
    $$SELECT link_stripe_customer(test.id(2), 'cus_3'); $$ || :'erase' || :'remove' || test.event('invoice.paid', '"customer": "cus_3"'),
    replace(:'claim', 'test.id(2)', 'NULL') || :'erase' || replace(:'queue', 'test.id(2)', 'NULL') || :'finish' || :'callback',
    :'claim' || :'finish' || :'erase' || $$INSERT INTO message_events (event_type, payload) VALUES ('status', '{"MessageSid": "SM1", "To": "+12025550102"}')$$,
    :'claim' || :'erase' || $$UPDATE sms_outbound_jobs SET status = 'pending', last_error = '+12025550102 is unreachable'$$,
    :'erase' || :'queue' || :'queue',
    :'erase' || $$INSERT INTO message_events (user_id, event_type, payload) VALUES (test.id(2), 'note', '"Zebulon"')$$,
    :'erase' || $$INSERT INTO domain_events (entity_type, entity_id, event_type, payload) VALUES ('users', test.id(2), 'left', '"Zebulon"')$$,
    :'erase' || $$INSERT INTO conversation_sessions (user_id, state_token) VALUES (test.id(2), 'Zebulon')$$,
    :'erase' || $$UPDATE profiles SET preferences = '{"call_me": "Zebulon"}'$$,
    :'erase' || $$UPDATE linkup_invites SET selected_option = 'Zebulon' WHERE invited_user_id = test.id(2)$$,
    :'erase' || $$UPDATE users SET first_name = 'Zebulon', phone_e164 = '+12025550102' WHERE id = test.id(2)$$,
    $$SELECT create_linkup(test.id(2), test.id(9), '{"activity_key": "tea"}', 'tea'); $$ || :'erase'
        || $$UPDATE linkups SET venue = '"Zebulon"', brief = '{"activity_key": "Zebulon"}' WHERE initiator_user_id = test.id(2)$$,
    :'erase' || test.event('customer.deleted', '"id": "cus_2"'),
    :'erase' || test.event('checkout.session.completed', format('"customer": "cus_3", "client_reference_id": "%s"', test.id(2))),
    :'erase' || test.event('invoice.paid', '"customer": "cus_3"') || $$SELECT link_stripe_customer(test.id(2), 'cus_3')$$,
    :'erase' || test.event('review.opened', '"charge": null'),
    $$INSERT INTO safety_incidents (user_id, reporter_user_id, incident_type, severity, details)
      VALUES (test.id(3), test.id(2), 'threat', 1, '"Zebulon was followed"'); $$ || :'erase',
    :'erase' || $$INSERT INTO user_strikes (user_id, strike_type, points, reason, window_start, window_end, created_at)
      VALUES (test.id(2), 'rude', 1, 'Zebulon shouted', now(), now() + '1 day', now() - interval '13 months'); SELECT test.be('none');
      SELECT community_core.apply_retention_batch('user_strikes', 'delete_created_at', 9, now(), gen_random_uuid())$$
]), '- | -';
INSERT INTO test.causes VALUES (:'erase' || test.event('invoice.paid', '"customer": "cus_3"'), 'stripe_events | -'),
                               (:'erase' || test.event('customer.created', '"id": "cus_3"'), 'stripe_events | -'),
                               (:'erase' || :'remove' || $$SELECT link_stripe_customer(test.id(3), 'cus_2'); $$
                                    || test.event('invoice.paid', '"customer": "cus_2"'), 'stripe_events | -');
CALL test.check_causes();

-- An erasure by an admin logs no text, even before the log itself is erased.
BEGIN;
SELECT create_linkup(test.id(2), test.id(9), '{"activity_key": "tea", "note": "Zebulon"}', 'tea', venue => '"Zebulon''s home"');
CREATE TABLE test.logged (entry text);
CREATE FUNCTION test.copy_entry() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO test.logged VALUES (NEW::text); RETURN NEW; END';
CREATE TRIGGER a_copy BEFORE INSERT ON admin_audit_log FOR EACH ROW EXECUTE FUNCTION test.copy_entry();
SET LOCAL request.jwt.claims = '{"role": "service_role", "email": "ops@example.org"}';
SELECT delete_user(test.id(2));
SELECT test.holds(count(*) > 3, 'the changes are logged'), test.holds(NOT bool_or(entry ~ 'Zebulon|2025550102'), 'without text') FROM test.logged;
ROLLBACK;

-- The owner's own policy removes a report against a user who stays. The service's changes are logged whole.
BEGIN;
INSERT INTO safety_reports (reporter_user_id, reported_user_id, report_type, created_at) VALUES (test.id(3), test.id(4), 'shouting', '2020-01-01');
SELECT community_core.drop_retention_policy('safety_reports', 'delete_created_at');
SELECT community_core.create_retention_policy('safety_reports', 'created_at', '1 year', 'delete');
SELECT community_core.apply_retention_batch('safety_reports', 'delete_created_at', 9, now(), gen_random_uuid());
SELECT test.equal(string_agg(payload #>> '{changes,report_type,from}', ' '), '[not logged]') FROM admin_audit_log;
SELECT test.be('service_role');
INSERT INTO safety_holds (user_id, reason) VALUES (test.id(4), 'first');
UPDATE safety_holds SET reason = 'second';
SELECT test.equal(string_agg(payload #>> '{changes,reason,from}', ' '), 'first') FROM admin_audit_log;
ROLLBACK;

-- Two writes arrive during an erasure. The text message has no user_id, but user 3's number.
CALL test.race('SELECT delete_user(test.id(2))', test.event('invoice.paid', '"customer": "cus_2"'));
SELECT test.equal(count(*), 1, 'events') FROM stripe_events;
SELECT test.equal(string_agg(relname, ' '), NULL) FROM test.holders;
CALL test.race('SELECT delete_user(test.id(3))', $$SELECT linkup.enqueue_sms('news', NULL, '+12025550103', 'news', NULL, NULL, NULL)$$);
SELECT test.equal(string_agg(to_e164, ' '), 'deleted:' || test.id(3)) FROM sms_outbound_jobs;

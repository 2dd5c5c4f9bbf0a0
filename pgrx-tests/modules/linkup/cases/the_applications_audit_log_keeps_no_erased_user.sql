-- modules: linkup
-- slow
-- The application audits linkup's tables. Users 1 to 5 are erased, each in another way, and user 6 stays.
\ir ../../../support/consequences/linkup.sql
SELECT community_core.audit_tables('{users, profiles, linkups, stripe_events, conversation_sessions, message_events, domain_events,
                                     linkup_invite_explanations}', schema => 'linkup');
-- This log is in the table's own schema.
SELECT community_core.audit_changes('sms_messages');
UPDATE users SET last_name = 'Secret' || right(id::text, 1);
UPDATE linkups SET venue = '{"name": "Secret1"}';
INSERT INTO profiles (user_id, preferences) SELECT id, jsonb_build_object('note', last_name) FROM users;
-- These rows have no user_id.
INSERT INTO sms_messages (direction, from_e164, to_e164, twilio_message_sid, status)
SELECT 'in', phone_e164, '+12025550199', 'SM' || id, 'received' FROM users;
INSERT INTO message_events (event_type, payload) SELECT 'inbound', jsonb_build_object('From', phone_e164) FROM users;
INSERT INTO domain_events (entity_type, entity_id, event_type, payload, idempotency_key)
SELECT 'profile', id, 'changed', preferences, id FROM profiles;
UPDATE linkup_invite_explanations SET explainability = '{"reason": "Secret2"}' WHERE invite_id = test.invite(2);
CREATE VIEW test.logged AS
SELECT array_agg(n ORDER BY n) AS people FROM generate_series(1, 6) n
WHERE EXISTS (SELECT FROM (SELECT l::text FROM linkup_audit.audit_log l UNION ALL SELECT l::text FROM linkup.audit_log l) AS logs (entry)
              WHERE entry ~ ('Secret' || n || '|1202555010' || n));
SELECT test.equal(people, '{1,2,3,4,5,6}') FROM test.logged;

SELECT test.be(1), delete_user(test.id(1));
SELECT test.be('service_role');
UPDATE users SET state = 'deleted' WHERE id = test.id(2);
SELECT test.be('none');
UPDATE auth.users SET deleted_at = now() - interval '1 year' WHERE id = test.id(3);
CALL community_core.delete_due_accounts('30 days');
SELECT test.equal(people, '{4,5,6}') FROM test.logged;

SELECT community_core.set_option(log, 'hold', 'Inquiry') FROM unnest('{linkup_audit.audit_log, linkup.audit_log}'::regclass[]) AS log;
SELECT delete_user(test.id(4));
UPDATE users SET state = 'deleted' WHERE id = test.id(5);
CALL community_core.maintain();
SELECT test.equal(people, '{4,5,6}', 'under the hold') FROM test.logged;
SELECT community_core.set_option(log, 'hold', NULL) FROM unnest('{linkup_audit.audit_log, linkup.audit_log}'::regclass[]) AS log;
CALL community_core.maintain();
SELECT test.equal(people, '{6}', 'after the hold') FROM test.logged;
SELECT test.equal(count(*), 0, 'faults of the logs') FROM community_core.verify_audit();

-- modules: linkup
-- Users in various states have queued messages when all but one withdraw SMS consent. More messages
-- are queued and claimed, and one user consents again.
SET search_path = linkup;
SELECT test.be('service_role');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+1415555010' || n, repeat(n::text, 64), 'Ada', 'Low', '1990-01-01', true, true, true, true FROM generate_series(1, 7) n;
UPDATE users SET state = 'verified' WHERE id >= test.id(2);
UPDATE users SET state = 'interviewing' WHERE id >= test.id(3);
UPDATE users SET state = 'active' WHERE id >= test.id(4);
UPDATE users SET state = 'suspended' WHERE id = test.id(5);
SELECT delete_user(test.id(6));
PREPARE text_everybody(text) AS
    SELECT enqueue_sms($1 || a.address, a.user_id, a.address, 'invite', NULL, NULL, NULL)
    FROM users u, LATERAL (VALUES (NULL, phone_e164), (NULL, 'whatsapp:' || phone_e164), (u.id, phone_e164 || '9')) a (user_id, address)
    WHERE u.deleted_at IS NULL;
EXECUTE text_everybody('before');
UPDATE users SET sms_consent = false WHERE id < test.id(7);
SELECT test.equal(count(*), 3, 'the waiting jobs end in every state') FROM sms_outbound_jobs WHERE status = 'pending';
EXECUTE text_everybody('after');
SELECT test.equal(count(*), 6, 'no new job waits') FROM sms_outbound_jobs WHERE status = 'pending';
SELECT test.be('none');
SELECT test.equal(max(level), 'ok') FROM community_core.status() WHERE (check_name, object) = ('queue', 'linkup.sms_outbound_jobs');

-- Jobs that the withdrawal did not see: of a concurrent transaction, or of an earlier release.
SET session_replication_role = replica;
UPDATE sms_outbound_jobs SET status = 'pending', available_at = now() - interval '1 hour' WHERE status = 'failed';
RESET session_replication_role;
SELECT test.equal(array_agg(to_e164 ~ '0107'), '{t,t}') FROM claim_sms_jobs(2);

SELECT id FROM claim_sms_jobs(1) \gset
SELECT test.holds(finish_sms_job(:'id', 1, failure => 'not a mobile number', definite => true));
SELECT test.equal(status, 'failed') FROM sms_outbound_jobs WHERE id = :'id';
SELECT id FROM claim_sms_jobs(1) \gset
UPDATE users SET sms_consent = false;
SELECT test.holds(finish_sms_job(:'id', 1, 'SM1'), 'the message was on its way');

UPDATE users SET sms_consent = true WHERE id = test.id(2);
EXECUTE text_everybody('again');
SELECT test.equal(count(*), 3, 'only new jobs are sent after a new consent') FROM claim_sms_jobs(99);

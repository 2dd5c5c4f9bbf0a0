-- modules: founders
-- A member consents to text v1, moves to v2 and deletes the consent. Then the version in the first
-- log entry is tampered with.
INSERT INTO auth.users (id) VALUES (test.id(1));
SELECT test.be(1);
INSERT INTO founders.consent_preferences (category, enabled, text_version) VALUES ('messaging', true, 'v1');
UPDATE founders.consent_preferences SET text_version = 'v2';
UPDATE founders.consent_preferences SET text_version = 'v2';
DELETE FROM founders.consent_preferences;
SELECT test.equal(string_agg(text_version || ' ' || new_value, ', ' ORDER BY changed_at), 'v1 true, v2 true, v2 false') FROM founders.consent_audit_log;
SELECT test.be('none');
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit();
ALTER TABLE founders.consent_audit_log DISABLE TRIGGER USER;
UPDATE founders.consent_audit_log SET text_version = 'v2' WHERE text_version = 'v1';
SELECT test.equal(count(*), 1, 'tampered entries reported') FROM community_core.verify_audit() WHERE fault = 'changed';

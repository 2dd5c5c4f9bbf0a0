-- modules: none
-- Ada and Bob are deleted under a legal hold, and Bob's id returns. The log is dropped after the hold, before maintain() runs.
\ir ../removal.sql
SELECT set_option('public_audit.audit_log', 'hold', 'Inquiry');
DELETE FROM users WHERE id IN (1, 2);
INSERT INTO users VALUES (2, 'bob');
SELECT set_option('public_audit.audit_log', 'hold', NULL);
SELECT test.equal(test.logged('name'), 'ada, bob, ghost');

SELECT stop_audit_changes(name) FROM unnest('{users,diaries,comments}'::regclass[]) AS name;
SELECT drop_audit_log('public_audit.audit_log');
SELECT test.equal(test.logged('name'), 'bob, ghost');

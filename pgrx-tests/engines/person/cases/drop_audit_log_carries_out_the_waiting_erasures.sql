-- modules: none
-- slow
-- Ada is marked and Bob is deleted. Before their deadline, the log is dropped, or the people are undeclared.
\ir ../removal.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('users', 'is_actor', 'on');
SELECT set_option('public_audit.audit_log', 'erase_after', '7 days'), test.act_as(1);
UPDATE users SET name = 'casper' WHERE id = 9;
SELECT test.be('none');
UPDATE users SET deleted_at = now() WHERE id = 1;
UPDATE comments SET ip = NULL;
INSERT INTO comments VALUES (3, 1, NULL, 'third');
DELETE FROM users WHERE id = 2;

\set said `psql -qXAt -c "SELECT community_core.undeclare_people('users')" 2>&1 || true`
SELECT test.holds(:'said' ~ 'ERROR.*discard.*: 2', :'said');

SELECT stop_audit_changes(name) FROM unnest('{users,diaries,comments}'::regclass[]) AS name;
\set said `psql -qXAt -c BEGIN -c "SELECT community_core.set_option('public_audit.audit_log', name, value) FROM (VALUES ('on_hold', 'erase'), ('hold', 'Inquiry')) o (name, value)" -c "SELECT community_core.drop_audit_log('public_audit.audit_log')" 2>&1 || true`
SELECT test.holds(:'said' ~ 'ERROR.*during its legal hold', :'said');

SELECT drop_audit_log('public_audit.audit_log');
SELECT test.equal(test.logged('name'), 'casper, ghost'), test.equal(test.logged('body'), 'third'), test.equal(test.logged('ip'), NULL);
SELECT test.equal(test.actors(), NULL), test.equal(ids, NULL) FROM test.waits;
\set said `psql -qXAt -c "SELECT community_core.undeclare_people('users')" 2>&1`
SELECT test.equal(:'said', 't');

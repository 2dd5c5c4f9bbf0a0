-- release: 0.4.0
-- The update accepts a recorded column that looks like a secret, which changes the table's triggers.
CREATE TABLE logins (id integer PRIMARY KEY);
SELECT community_core.audit_changes('logins');
ALTER TABLE logins ADD password_hash text;
\ir ../../support/late_locks.sql
BEGIN;
ALTER EXTENSION community_core UPDATE;
SELECT test.holds(EXISTS (TABLE test.first_locks));
SELECT test.equal(names, NULL) FROM test.late_locks;
COMMIT;
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

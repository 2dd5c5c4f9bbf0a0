-- release: 0.4.0
\ir ../../support/late_locks.sql
BEGIN;
ALTER EXTENSION community_core UPDATE;
SELECT test.holds(EXISTS (TABLE test.first_locks));
SELECT test.equal(names, NULL) FROM test.late_locks;
COMMIT;
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

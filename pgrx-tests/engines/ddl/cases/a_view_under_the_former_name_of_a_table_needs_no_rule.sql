-- modules: none
\ir ../../benchmark/staff.sql
CALL define('consents');
ALTER TABLE staff ADD answers int NOT NULL DEFAULT 0;
SELECT community_core.create_rollup('staff', 'answers', 'count(*)', 'consents');
SELECT community_core.audit_changes('consents');
BEGIN;
ALTER TABLE staff RENAME TO employees;
CREATE VIEW staff AS TABLE employees;
COMMIT;
ALTER TABLE consents RENAME TO agreements;
CREATE VIEW consents AS TABLE agreements;
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name IN ('rule_lost', 'recording_lost');
DELETE FROM consents WHERE user_id = 1;
SELECT test.equal(published(), 0), test.equal(sum(answers), 4) FROM staff;

-- modules: none
-- Two tables with a benchmark, a rollup and auditing are renamed, and views take their old names. A
-- consent is then deleted through its view.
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
SELECT test.equal(count(*), 0, 'warnings about lost features') FROM community_core.status() WHERE check_name IN ('rule_lost', 'recording_lost');
DELETE FROM consents WHERE user_id = 1;
SELECT test.equal(published(), 0, 'people published after the withdrawal'), test.equal(sum(answers), 4, 'consents counted') FROM staff;

-- modules: none
-- slow
-- doctor() is read in a new database, and after a rollup and auditing are set up. Then an unaudited
-- table appears, and the triggers of replies are disabled.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
SELECT test.equal(test.report(), 'Warning: Maintenance has never run. [maintenance]
  Run it now, and schedule it for every ten minutes:
    CALL community_core.maintain();

1 warning. The runbook explains each [check].');

CREATE TABLE topics (id int PRIMARY KEY, answers int NOT NULL DEFAULT 0);
CREATE TABLE replies (id int PRIMARY KEY, topic_id int REFERENCES topics);
SELECT create_rollup('topics', 'answers', 'count(*)', 'replies');
SELECT audit_tables();
CALL maintain();
SELECT test.equal(test.report(), 'No problems found.');

CREATE TABLE coupons (id int PRIMARY KEY);
ALTER TABLE replies DISABLE TRIGGER USER;
SELECT test.equal(count(*), 5, 'warnings and errors in status()') FROM test.warnings;
SELECT test.report() AS report \gset
SELECT test.equal(test.headings(:'report'), 'Error trigger_off, Warning audit_new_table'), test.holds(:'report' ~ '\n1 error, 1 warning\.');
SELECT test.sql_of(split_part(:'report', 'To leave it out', 1)) \gexec
SELECT test.equal(test.report(), 'No problems found.');

RESET SESSION AUTHORIZATION;
SET ROLE authenticated;
SELECT test.fails('SELECT doctor()', '42501');

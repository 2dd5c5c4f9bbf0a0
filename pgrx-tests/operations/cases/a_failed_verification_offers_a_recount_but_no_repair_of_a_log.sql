-- modules: none
-- maintain() finds a wrong counter in a table that it verifies in portions, and later a modified
-- audit entry. The owner, who is no superuser, follows the health check.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
CREATE VIEW failure AS SELECT * FROM status() WHERE check_name = 'maintenance' AND level = 'error';
CREATE TABLE "Ann's (topics)" (id int PRIMARY KEY, answers int NOT NULL DEFAULT 0);
CREATE TABLE replies (topic_id int PRIMARY KEY REFERENCES "Ann's (topics)");
INSERT INTO "Ann's (topics)" SELECT generate_series(1, 6000);
SELECT create_rollup('"Ann''s (topics)"', 'answers', 'count(*)', 'replies');
ALTER TABLE replies DISABLE TRIGGER USER;
INSERT INTO replies VALUES (3), (5900);
ALTER TABLE replies ENABLE TRIGGER USER;
CALL maintain();
SELECT test.holds(min(hint) ~ '^SELECT community_core.recount_counters', min(hint)) FROM failure;
SELECT test.sql_of(test.report()) \gexec
SELECT test.equal(sum(answers), 2, 'answers after the recount') FROM "Ann's (topics)";
SELECT test.equal(test.report(), 'No problems found.');
CALL maintain();
SELECT test.equal(test.report(), 'No problems found.');

CREATE TABLE journal (id bigint PRIMARY KEY, note text);
SELECT create_audit_log('journal');
INSERT INTO journal VALUES (1, 'paid');
SELECT string_agg(format('ENABLE %s TRIGGER %I', CASE tgenabled WHEN 'A' THEN 'ALWAYS' END, tgname), ', ') AS enable
FROM pg_trigger WHERE tgrelid = 'journal'::regclass \gset
ALTER TABLE journal DISABLE TRIGGER USER;
UPDATE journal SET note = 'free';
ALTER TABLE journal :enable;
CALL maintain();
SELECT test.holds(min(hint) ~ '^SELECT ''[^;]*''\n/\*.*verify_audit', min(hint)) FROM failure;
SELECT test.sql_of(test.report()) \gexec
SELECT test.equal(count(*), 1, 'errors while the entry is modified') FROM failure;

ALTER TABLE journal DISABLE TRIGGER USER;
UPDATE journal SET note = 'paid';
ALTER TABLE journal :enable;
SELECT test.sql_of(test.report()) \gexec
SELECT test.equal(test.report(), 'No problems found.');

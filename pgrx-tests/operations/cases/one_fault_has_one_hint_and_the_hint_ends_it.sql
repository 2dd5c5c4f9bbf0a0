-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (id int PRIMARY KEY, post_id int);
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', '{post_id}'), community_core.audit_changes('likes');
INSERT INTO posts VALUES (1);
CREATE VIEW faults AS SELECT * FROM community_core.status() WHERE level <> 'ok' AND check_name NOT IN ('maintenance', 'counter_drift');
CREATE PROCEDURE follow_the_hint(checks text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.equal(string_agg(DISTINCT check_name, ' '), checks), test.equal(count(DISTINCT hint), 1, string_agg(hint, ' | ')) FROM faults;
    EXECUTE (SELECT min(hint) FROM faults);
    PERFORM test.equal(string_agg(check_name, ' '), NULL) FROM faults;
END $$;

ALTER TABLE likes DISABLE TRIGGER USER;
INSERT INTO likes VALUES (1, 1);
CALL follow_the_hint('attachment counter_problem trigger_off');
SELECT test.equal(likes, 1) FROM posts;
DROP TRIGGER maintain_counter_delete ON likes;
CALL follow_the_hint('attachment counter_problem');
ALTER TABLE audit_log DISABLE TRIGGER audit_append_only;
CALL follow_the_hint('attachment audit_protection trigger_off');

-- Rules that have ended in silence.
ALTER TABLE audit_log_seal DISABLE TRIGGER audit_protect, ENABLE TRIGGER audit_protect;
CALL follow_the_hint('audit_guard');

SELECT community_core.audit_changes('likes', exclude => '{post_id}', erasable => true);
INSERT INTO likes VALUES (2, 1);
SELECT format('DROP TRIGGER %I ON likes', tgname) FROM pg_trigger WHERE tgname LIKE 'audit\_record\_%' \gexec
SELECT test.holds(hint LIKE $$%exclude => ARRAY['post_id'], erasable => true)%$$, hint) FROM faults;
CALL follow_the_hint('recording_lost');
SELECT community_core.stop_audit_changes('likes');
SELECT test.equal(count(*), 0, 'a stopped recording is not lost') FROM faults;

CREATE TABLE notes (id int PRIMARY KEY, author int, score int DEFAULT 0, title text);
-- Release 0.13.0 forgot the rule of a column that was dropped and added again.
CREATE OR REPLACE TRIGGER _protect_values BEFORE INSERT OR UPDATE ON notes
FOR EACH ROW EXECUTE FUNCTION community_core.apply_value_rules('{"columns": {}, "dropped": ["title"]}');
SELECT test.equal(string_agg(check_name, ' '), 'column_without_rule') FROM faults;
SELECT community_core.create_value_rules('notes', '{"title": "text 20"}');

-- Roles belong to the whole server, so this one is rolled back.
BEGIN;
CREATE ROLE case_auditor;
CREATE ROLE case_migrator;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO case_migrator;
SELECT community_core.set_option('audit_log', 'auditor', 'case_auditor');
ALTER ROLE case_auditor RENAME TO case_examiner;
CALL follow_the_hint('auditor');
SELECT test.equal(value, 'case_examiner') FROM community_core.options('audit_log') WHERE name = 'auditor';
ROLLBACK;

CREATE TABLE consent_preferences (user_id int, category text, enabled boolean);
CREATE TABLE salaries (subject int, value int, observed_at timestamptz DEFAULT now());
SELECT community_core.create_benchmark('pay', 'TABLE salaries', minimum => 0, maximum => 100), community_core.refresh_benchmark('pay');
SELECT community_core.note_lost_commits('A failover.');
SELECT test.equal(string_agg(check_name, ' '), 'benchmark_rest') FROM faults;
UPDATE pay_memory SET rests_until = now() - interval '1 day';
CALL follow_the_hint('benchmark_rest');

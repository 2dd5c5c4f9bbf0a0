-- modules: none
-- slow
-- The table notes moves to a new log, and a user with an entry in the old log is deleted. Then the
-- new log's statistics are set to a million rows.
SET search_path = public, community_core;
CREATE TABLE users (id bigint PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, user_id bigint NOT NULL REFERENCES users ON DELETE CASCADE, body text);
SELECT audit_changes('notes', erasable => true), count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1), (2);
INSERT INTO notes VALUES (1, 1, 'first'), (2, 2, 'second');
DELETE FROM users WHERE id = 1;

-- The session has looked for former logs already.
CREATE TABLE new_log (LIKE audit_log INCLUDING ALL);
SELECT create_audit_log('new_log', erasable => '{actor_id,old_data,new_data}'), audit_changes('notes', 'new_log');
SELECT set_option('audit_log', 'on_hold', 'erase'), set_option('audit_log', 'hold', 'A dispute');
DELETE FROM users WHERE id = 2;
SELECT test.equal(count(*), 0, 'entries with values in the former log') FROM audit_log WHERE new_data IS NOT NULL;

CREATE VIEW warned AS SELECT * FROM status() WHERE check_name = 'erasure_index';
SELECT test.equal(count(*), 0, 'warnings for a small log') FROM warned;
UPDATE pg_class SET reltuples = 1e6 WHERE oid = 'new_log'::regclass;
SELECT test.equal(value, 2, 'missing indexes') FROM warned;
SELECT string_to_table(hint, '; ') FROM warned \gexec
UPDATE pg_class SET reltuples = 1e6 WHERE oid = 'new_log'::regclass;
SELECT test.equal(count(*), 0, 'warnings after the hint') FROM warned;

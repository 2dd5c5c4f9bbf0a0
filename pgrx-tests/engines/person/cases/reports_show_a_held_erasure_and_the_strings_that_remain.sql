-- modules: none
-- Ada is deleted while the log is on hold. Her id stays in a review by design.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, email text);
CREATE TABLE reviews (id int PRIMARY KEY, user_id int);
SELECT count(*) FROM audit_tables();
SELECT count(*) FROM declare_people('users');
SELECT declare_rows('reviews', 'user_id', 'shared');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'ada@example.org');
INSERT INTO reviews VALUES (1, 1);
SELECT set_option('public_audit.audit_log', 'hold', 'a lawsuit');
DELETE FROM users;
CREATE VIEW test.waiting AS SELECT * FROM status() WHERE check_name = 'erasure_waiting';
SELECT test.equal(level, 'ok') FROM test.waiting;
SELECT test.let_days_pass(8);
SELECT test.equal(level, 'warn'), test.holds(detail ~ 'legal hold on public_audit.audit_log' AND detail !~ 'erase_after', detail) FROM test.waiting;

CREATE VIEW test.found AS SELECT string_agg(column_name, ' ') FROM verify_erasure('users', NULL, '{ada@example.org}');
SELECT test.equal((TABLE test.found), 'new_data old_data');
SELECT set_option('public_audit.audit_log', 'hold', NULL);
CALL maintain();
SELECT test.equal((TABLE test.found), NULL), test.equal(count(*), 2, 'places with her id') FROM verify_erasure('users', '1');
SELECT test.fails($$SELECT verify_erasure('users', NULL)$$, '22004');

-- modules: none
-- slow
-- In a schema without foreign keys, Bob's letter quotes Ada, and prices.stamp_id only looks like a
-- link to her saved stamps. Calls from the hint of status() are run, and Ada is exported and
-- deleted.
\ir ../lines.sql
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE letters (id int PRIMARY KEY, user_id int, quoted_user_id int, body text);
CREATE TABLE excerpts (letter_id int PRIMARY KEY, body text);
CREATE TABLE saved_stamps (id int PRIMARY KEY, user_id int);
CREATE TABLE prices (stamp_id int PRIMARY KEY, body text);
SELECT audit_changes(name, erasable => true) FROM unnest('{letters,excerpts,prices}'::regclass[]) name;
SELECT count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1), (2);
INSERT INTO letters VALUES (1, 1, NULL, 'ada'), (2, 2, 1, 'bob');
INSERT INTO excerpts VALUES (1, 'ada');
INSERT INTO saved_stamps VALUES (1, 1);
INSERT INTO prices VALUES (1, 'price');

SELECT hint FROM status() WHERE check_name = 'personal_data' \gexec
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000', 'letters.user_id');
SELECT call[1] FROM status(), regexp_matches(hint, ': (SELECT [^;]*);', 'g') call
WHERE call[1] ~ 'declare_parent|prices' \gexec
SELECT declare_personal_data('letters', 'quoted_user_id', holds => 'nobody');
SELECT declare_rows(t, c, 'own') FROM test.lines;
SELECT test.equal(count(*), 0, 'open questions') FROM status() WHERE check_name = 'personal_data';
SELECT test.equal(count(*), 0, 'exported rows that belong to others') FROM export_person_of('users', '1') WHERE data::text ~ 'bob|price';
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(new_data ->> 'body', ' ' ORDER BY id), 'bob price') FROM audit_log;

-- modules: none
SET search_path = public, community_core;
CREATE VIEW warning AS SELECT hint FROM status() WHERE check_name = 'audit_erasable';
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE visits (user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
SELECT audit_tables('{users,visits}');
SELECT declare_people('users');
TABLE warning \gexec
SELECT test.equal(count(*), 0) FROM warning;

ALTER TABLE visits ADD id serial PRIMARY KEY;
SELECT test.equal(count(*), 1) FROM warning;
TABLE warning \gexec
INSERT INTO users VALUES (1);
INSERT INTO visits VALUES (1, 'Ann');
DELETE FROM users;
SELECT test.equal(count(*), 4), test.equal(count(coalesce(new_data, old_data)), 0) FROM public_audit.audit_log;

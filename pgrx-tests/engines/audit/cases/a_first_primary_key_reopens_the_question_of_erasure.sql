-- modules: none
-- slow
-- The audited table visits references users but has no primary key, and the hint of the
-- audit_erasable warning has been run. Then visits gets a key, and a user is deleted.
SET search_path = public, community_core;
CREATE VIEW warning AS SELECT hint FROM status() WHERE check_name = 'audit_erasable';
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE visits (user_id int NOT NULL, body text);
SELECT audit_tables('{users,visits}');
SELECT declare_people('users');
ALTER TABLE visits ADD FOREIGN KEY (user_id) REFERENCES users ON DELETE CASCADE;
SELECT test.erase_at_commit();
TABLE warning \gexec
SELECT test.equal(count(*), 0, 'warnings before the key is added') FROM warning;

ALTER TABLE visits ADD id serial PRIMARY KEY;
SELECT test.equal(count(*), 1, 'warnings after the key is added') FROM warning;
TABLE warning \gexec
INSERT INTO users VALUES (1);
INSERT INTO visits VALUES (1, 'Ann');
DELETE FROM users;
SELECT test.equal(count(*), 4, 'entries in the log'), test.equal(count(coalesce(new_data, old_data)), 0, 'entries that still have values')
FROM public_audit.audit_log;

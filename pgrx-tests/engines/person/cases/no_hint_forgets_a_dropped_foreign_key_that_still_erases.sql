-- modules: none
-- Both foreign keys are dropped. Only the one of approved_by, which is NOT NULL, erased entries.
\ir ../answers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE approvals (
    id int PRIMARY KEY, approved_by int NOT NULL REFERENCES users, updated_by int REFERENCES users, body text);
SELECT audit_changes('approvals', erasable => true), count(*) FROM declare_people('users');
SELECT test.erase_at_commit();
INSERT INTO users VALUES (1), (2);
INSERT INTO approvals VALUES (1, 1, 2, 'hers'), (2, 2, 1, 'his');
DELETE FROM approvals;
ALTER TABLE approvals DROP CONSTRAINT approvals_approved_by_fkey, DROP CONSTRAINT approvals_updated_by_fkey;

SELECT hint FROM test.asked \gexec
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(coalesce(old_data, new_data) ->> 'body', ' '), 'his his') FROM audit_log;
SELECT test.holds(detail ~ 'approvals.approved_by looks like a person''s id', detail) FROM test.asked;

SELECT declare_personal_data('approvals', 'approved_by', exported => false);
DELETE FROM users;
SELECT test.equal(string_agg(coalesce(old_data, new_data) ->> 'body', ' '), NULL) FROM audit_log;

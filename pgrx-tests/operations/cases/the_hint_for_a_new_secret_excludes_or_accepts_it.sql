-- modules: none
\ir ../../engines/audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE shops (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, diary text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT declare_personal_data('shops', 'user_id', exclude => '{diary}');
-- A migration that the extension follows would exclude both columns.
RESET SESSION AUTHORIZATION;
SET community_core.follow_ddl = off;
ALTER TABLE shops ADD api_token text, ADD password text;
RESET community_core.follow_ddl;
SET SESSION AUTHORIZATION :"owner";
SELECT hint FROM test.warnings \gexec
SELECT test.equal(count(*), 2, 'the unchanged hints decide nothing about either column') FROM test.warnings;

BEGIN;
SELECT offer[1] FROM test.warnings, regexp_matches(hint, '/\* if .*?: (.*?) \*/', 'g') AS offer \gexec
SELECT test.equal(test.warned(), NULL, 'accepted');
ROLLBACK;

SELECT offer[1] FROM test.warnings, regexp_matches(hint, '/\* to keep it out.*?: (.*?) \*/', 'g') AS offer \gexec
SELECT test.equal(test.warned(), NULL, 'excluded');
INSERT INTO users VALUES (1);
INSERT INTO shops VALUES (1, 1, 'private', 'hush', 'hush');
SELECT test.equal(count(*), 2), test.holds(every(entry::text !~ 'hush')) FROM public_audit.audit_log AS entry;
SELECT test.equal(count(*), 2), test.holds(every(data::text !~ 'hush|private')) FROM export_person_of('users', '1');

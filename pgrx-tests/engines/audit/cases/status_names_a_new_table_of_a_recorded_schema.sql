-- modules: none
-- slow
\ir ../warnings.sql
CREATE SCHEMA chosen CREATE TABLE one (id int PRIMARY KEY) CREATE TABLE other (id int PRIMARY KEY);
CREATE TABLE talks (id int PRIMARY KEY);
CREATE TABLE jobs (id int PRIMARY KEY);
SELECT audit_tables(skip => '{jobs}'), audit_tables('{one}', 'chosen');
CREATE TABLE schema_migrations (version text);
CREATE UNLOGGED TABLE scratch (id int PRIMARY KEY);
ALTER TABLE jobs RENAME TO tasks;
SELECT test.equal(test.warned(), NULL);

-- The mark outlasts a repeated create call and a restart.
SELECT audit_changes('talks', 'public_audit.audit_log');
SELECT stop_audit_changes('talks');
SELECT audit_tables('{talks}');
CREATE TABLE "Seat's */" (id int PRIMARY KEY) PARTITION BY RANGE (id);
CREATE TABLE seats_all PARTITION OF "Seat's */" DEFAULT;
CREATE TABLE tags_talks (tag int, talk int);
SELECT test.equal(test.warned(), 'warn audit_new_table public."Seat''s */", warn audit_new_table public.tags_talks');
BEGIN;
SELECT test.offered(hint, 'skip') FROM test.warnings \gexec
SELECT test.equal(test.warned(), NULL);
SELECT test.equal(count(*), 1) FROM audit_tables() WHERE recorded;
ROLLBACK;

SELECT hint FROM test.warnings \gexec
SELECT test.equal(test.warned(), 'warn audit_new_table public.tags_talks', 'no unchanged hint makes entries that cannot be erased');
SELECT test.offered(hint, '^SELECT(?!.*skip)') FROM test.warnings \gexec
SELECT test.equal(test.warned(), NULL);
SELECT test.equal(count(*), 3) FROM audit_tables() WHERE recorded;

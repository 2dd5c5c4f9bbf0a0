-- modules: none
-- slow
\ir ../warnings.sql
CREATE FUNCTION excluded(name text) RETURNS text[] RETURN (SELECT excluded FROM audit_tables(ARRAY[name]));
CREATE TABLE patients (id int PRIMARY KEY, name text, diagnosis text, blood text);
SELECT audit_tables(exclude => '{patients.diagnosis,patients.blood}');
DROP TABLE patients;
CREATE TABLE patients (id int PRIMARY KEY, name text, diagnosis text);
SELECT test.equal(excluded('patients'), '{diagnosis}', 'created again while the log is empty');

SELECT audit_tables(skip => '{patients}');
ALTER TABLE patients RENAME TO clients;
CREATE TABLE archive (LIKE clients INCLUDING ALL, archived_on date);
SELECT test.equal(excluded('archive'), '{diagnosis}', 'a copy of a stopped table');
SELECT test.equal(excluded('clients'), '{diagnosis}', 'renamed while it was stopped');
ALTER TABLE clients ADD blood text;
SELECT test.equal(excluded('clients'), '{diagnosis,blood}', 'a dropped column returns');

CREATE SCHEMA staging CREATE TABLE copied (LIKE public.clients INCLUDING ALL);
SELECT test.equal(excluded, '{diagnosis,blood}', 'a copy in another schema') FROM audit_tables(schema => 'staging');
CREATE TABLE codes (id int PRIMARY KEY, diagnosis text);
SELECT test.equal(excluded('codes'), '{}', 'some of the columns make no copy');
CREATE TABLE patients (blood text PRIMARY KEY, diagnosis text);
SELECT test.equal(excluded('patients'), '{diagnosis}', 'a former name, and a key is never excluded');

SELECT stop_audit_changes('archive');
SELECT set_option('public_audit.audit_log', 'accepted', 'public.archive.diagnosis');
SELECT audit_changes('archive', 'public_audit.audit_log');
SELECT set_option('public_audit.audit_log', 'accepted', NULL);
SELECT test.equal(excluded('archive'), '{}', 'audit_changes has ended the exclusion');
SELECT stop_audit_changes('archive');
SELECT test.equal(excluded('archive'), '{}', 'and a restart keeps that choice');

SELECT stop_audit_changes('clients');
ALTER TABLE clients RENAME diagnosis TO finding;
SELECT test.equal(excluded('clients'), '{blood,finding}', 'after a rename while auditing was stopped');
SELECT test.equal(min(detail), NULL) FROM verify_audit();

-- modules: none
-- diagnosis does not look like a secret. Later calls omit it from exclude.
\ir ../warnings.sql
SET client_min_messages = error;
CREATE TABLE patients (id int PRIMARY KEY, diagnosis text, visits int);
SELECT audit_changes('patients', exclude => '{diagnosis}');
CALL test.follow_hint($$SELECT audit_changes('patients', exclude => '{visits}')$$, '22023');
INSERT INTO patients VALUES (1, 'flu', 1);
CALL test.follow_hint($$SELECT audit_changes('patients', 'audit_log')$$, '22023');
INSERT INTO patients VALUES (2, 'flu', 1);
SELECT stop_audit_changes('patients');
CALL test.follow_hint($$SELECT audit_changes('patients')$$, '22023');
INSERT INTO patients VALUES (3, 'flu', 1);
DROP TABLE patients;
CREATE TABLE patients (id int PRIMARY KEY, diagnosis text, visits int);
CALL test.follow_hint($$SELECT audit_changes('patients')$$, '22023');
INSERT INTO patients VALUES (4, 'flu', 1);
SELECT test.equal(jsonb_agg(new_data ORDER BY id), '[{"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}]') FROM audit_log;

SELECT set_option('audit_log', 'accepted', 'public.patients.visits');
SELECT audit_changes('patients', exclude => '{diagnosis}');
INSERT INTO patients VALUES (5, 'flu', 1);
SELECT test.equal(new_data, '{"id": 5, "visits": 1}') FROM audit_log WHERE record_id = '5';

-- modules: none
-- slow
-- Auditing of three tables ends, their excluded column is renamed, and auditing starts again.
SET search_path = public, community_core;
\ir ../../../support/hints.sql
CREATE TABLE cards (id int PRIMARY KEY, name text, code text);
CREATE TABLE doors (id int PRIMARY KEY, label text, password_hash text);
SELECT FROM audit_tables(exclude => '{cards.code}');
CREATE SCHEMA clinic;
CREATE TABLE clinic.visits (id int PRIMARY KEY, finding text);
CREATE SCHEMA logs;
SET community_core.side_schema = logs;
SELECT audit_changes('clinic.visits', exclude => '{finding}');
SELECT stop_audit_changes('cards'), stop_audit_changes('clinic.visits');
DROP TRIGGER audit_record_insert ON doors;
DROP TRIGGER audit_record_update ON doors;
DROP TRIGGER audit_record_delete ON doors;
DROP TRIGGER audit_record_truncate ON doors;

ALTER TABLE cards RENAME code TO digits;
ALTER TABLE cards RENAME digits TO number;
ALTER TABLE cards RENAME name TO holder;
CREATE TABLE cards_new (LIKE cards INCLUDING ALL);
ALTER TABLE doors RENAME password_hash TO pw;
ALTER TABLE clinic.visits RENAME TO consultations;
ALTER TABLE clinic.consultations RENAME finding TO remark;

SELECT test.equal(excluded, '{number}', 'the exclusions of a copy') FROM audit_tables('{cards_new}');
\set said `psql -qX -o /dev/null -c "SELECT FROM community_core.audit_tables('{cards,doors}')" 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR', :'said');
CALL test.follow_hint($$SELECT audit_changes('clinic.consultations')$$, '22023');
INSERT INTO cards VALUES (1, 'Ada', 'hidden');
INSERT INTO doors VALUES (1, 'Gate', 'hidden');
INSERT INTO clinic.consultations VALUES (1, 'hidden');
SELECT test.equal(string_agg(name, ' ' ORDER BY name), 'holder id id id label')
FROM (SELECT new_data FROM public_audit.audit_log UNION ALL SELECT new_data FROM logs.audit_log) AS logged,
     jsonb_object_keys(new_data) AS name;

SELECT stop_audit_changes('clinic.consultations');
SELECT test.equal(count(*), 0, 'triggers that remain') FROM pg_trigger WHERE tgrelid = 'clinic.consultations'::regclass;

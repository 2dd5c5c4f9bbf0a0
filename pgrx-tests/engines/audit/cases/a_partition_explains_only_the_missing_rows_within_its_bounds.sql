-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE visits (day date, id int, PRIMARY KEY (day, id)) PARTITION BY RANGE (day);
CREATE SCHEMA archive;
CREATE TABLE archive.january PARTITION OF visits FOR VALUES FROM ('2020-01-01') TO ('2020-02-01');
CREATE TABLE february PARTITION OF visits FOR VALUES FROM ('2020-02-01') TO ('2020-03-01') PARTITION BY HASH (id);
CREATE TABLE february_0 PARTITION OF february FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE march PARTITION OF visits FOR VALUES FROM ('2020-03-01') TO ('2020-04-01');
CREATE TABLE april PARTITION OF visits FOR VALUES FROM ('2020-04-01') TO ('2020-05-01');
CREATE TABLE rest PARTITION OF visits DEFAULT;
SELECT audit_changes('visits');
INSERT INTO visits SELECT make_date(2020, n, 15), n FROM generate_series(1, 5) n;
CREATE PROCEDURE unrecorded(statement text) LANGUAGE plpgsql SET session_replication_role = replica AS 'BEGIN EXECUTE statement; END';
CREATE VIEW missing AS SELECT string_agg(key::jsonb ->> 1, ' ') AS ids FROM verify_recording('visits');
CALL unrecorded('DELETE FROM visits WHERE id = 4');

SET datestyle = 'SQL, DMY';
DROP SCHEMA archive CASCADE;
DROP TABLE february;
TRUNCATE march;
ALTER TABLE visits DETACH PARTITION march;
RESET datestyle;
SELECT test.equal(ids, '4') FROM missing;
TRUNCATE rest;
CREATE TABLE may PARTITION OF visits FOR VALUES FROM ('2020-05-01') TO ('2020-06-01');
SELECT test.equal(ids, '4', 'the default partition had wider bounds') FROM missing;
ALTER TABLE visits RENAME day TO made_on;
ALTER TABLE visits RENAME TO calls;
INSERT INTO calls VALUES ('2020-01-20', 6);
CALL unrecorded('DELETE FROM calls WHERE id = 6');
SELECT test.equal(ids, '6 4', 'a row that is younger than the note') FROM missing;
SELECT test.equal(count(*), 0) FROM verify_audit();
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('audit_log')"`
SELECT test.holds(:'said' ~ 'status 0', :'said');

-- This log refuses the entry of a TRUNCATE, and gets a note instead.
CREATE TABLE strict_log (LIKE audit_log INCLUDING ALL, CHECK (record_id IS NOT NULL));
CREATE TABLE seats (id int PRIMARY KEY) PARTITION BY HASH (id);
SELECT format('CREATE TABLE seats_%s PARTITION OF seats FOR VALUES WITH (MODULUS 3, REMAINDER %1$s)', n) FROM generate_series(0, 2) n \gexec
SELECT create_audit_log('strict_log'), audit_changes('seats', 'strict_log');
INSERT INTO seats SELECT generate_series(1, 12);
SELECT array_agg(id ORDER BY id) AS lost FROM seats_0 \gset
CALL unrecorded('DELETE FROM seats_0');
TRUNCATE seats_1;
DROP TABLE seats_2;
SELECT test.equal(array_agg(key::int ORDER BY key::int), :'lost') FROM verify_recording('seats');

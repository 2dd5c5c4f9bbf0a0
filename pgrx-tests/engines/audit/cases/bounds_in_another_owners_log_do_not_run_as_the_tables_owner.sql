-- modules: none
-- One partition of visits loses a row without an entry, and the other is dropped. verify_recording
-- runs before and after the log gets a different owner. Bounds are SQL, and the owner of a log can
-- write any note. Without the bounds, a partition explains all older missing rows.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE one PARTITION OF visits FOR VALUES IN (1);
CREATE TABLE two PARTITION OF visits FOR VALUES IN (2);
SELECT audit_changes('visits');
INSERT INTO visits VALUES (1), (2);
SET session_replication_role = replica;
DELETE FROM two;
RESET session_replication_role;
DROP TABLE one;
SELECT test.equal(array_agg(key), '{2}', 'keys of missing rows') FROM verify_recording('visits');

CREATE ROLE owner_of_the_log;
GRANT USAGE ON SCHEMA community_core TO owner_of_the_log;
BEGIN;
SELECT format('ALTER TABLE %I OWNER TO owner_of_the_log', tablename) FROM pg_tables WHERE tablename LIKE 'audit\_log%' \gexec
COMMIT;
SELECT test.equal(count(*), 0, 'missing rows reported once the bounds are ignored') FROM verify_recording('visits');

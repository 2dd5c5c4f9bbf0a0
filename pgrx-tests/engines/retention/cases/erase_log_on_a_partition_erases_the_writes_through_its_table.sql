-- modules: none
-- The policy belongs to a partition. Row 1 is written through the table, and row 2 directly. The
-- application deletes row 3 itself, and row 11 is in another partition.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, made_on date, body text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF visits FOR VALUES FROM (0) TO (10);
CREATE TABLE high PARTITION OF visits DEFAULT;
SELECT audit_changes('visits', erasable => true);
SELECT create_retention_policy('low', 'made_on', '30 days', 'delete'), set_option('low', 'erase_log', 'on');
INSERT INTO visits VALUES (1, '2020-01-01', 'private'), (11, '2020-01-01', 'private');
INSERT INTO low VALUES (2, '2020-01-01', 'private'), (3, '2020-01-01', 'private');
DELETE FROM low WHERE id = 3;
CREATE VIEW kept AS SELECT array_agg(DISTINCT record_id) AS ids FROM audit_log WHERE coalesce(new_data, old_data) ? 'body';

CALL apply_retention();
SELECT test.equal(ids, '{11,3}', 'rows with values after the policy') FROM kept;
SELECT hint FROM status() WHERE hint ~ 'erase_audit_record' \gexec
SELECT test.equal(ids, '{11}', 'rows with values after the hint') FROM kept;

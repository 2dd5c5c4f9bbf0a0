-- modules: none
-- Retention policies clear the address of one audited visit, and delete another along with its
-- click. The rows are older than the log.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, address text, seen_at timestamptz, left_at timestamptz);
CREATE TABLE clicks (id int PRIMARY KEY, visit_id int REFERENCES visits ON DELETE CASCADE, address text);
INSERT INTO visits VALUES (1, 'private', '2020-01-01', NULL), (2, 'private', NULL, '2020-01-01');
INSERT INTO clicks VALUES (1, 2, 'private');
SELECT audit_changes('visits'), audit_changes('clicks');
SELECT create_retention_policy('visits', 'seen_at', '30 days', action => 'null', columns => '["address"]');
SELECT create_retention_policy('visits', 'left_at', '30 days', 'delete');
SELECT set_option('visits', 'erase_log', 'off');
CALL apply_retention();
SELECT test.equal(count(*), 3, 'entries in the log'), test.holds(bool_and(l::text !~ 'private')) FROM audit_log l;
SELECT test.equal(min(changed_columns), '{address}') FROM audit_history('visits', '1');
SELECT test.equal(min(old_data::text), '{"id": 2}') FROM audit_history('visits', '2');
DELETE FROM visits;
SELECT test.holds(bool_or(operation = 'DELETE' AND old_data ? 'seen_at')) FROM audit_history('visits', '1');

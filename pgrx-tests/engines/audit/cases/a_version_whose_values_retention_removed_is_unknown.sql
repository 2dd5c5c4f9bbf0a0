-- modules: none
-- A retention policy deletes an old row of the audited table visits. The same past version is read
-- before and after the policy runs.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, note text, created_at timestamptz);
INSERT INTO visits VALUES (1, 'Quince', '2020-01-01');
SELECT count(*) FROM audit_tables();
UPDATE visits SET created_at = '2020-01-02';
CREATE TEMP TABLE moment AS SELECT clock_timestamp() AS at;
SELECT test.equal(audit_row_at('visits', '1', at) ->> 'note', 'Quince') FROM moment;
SELECT create_retention_policy('visits', 'created_at', '1 year', 'delete');
CALL apply_retention();
SELECT test.equal(audit_row_at('visits', '1', at), NULL) FROM moment;

-- modules: none
-- A retention policy is created while community_core.side_schema is set, and replaced after the
-- setting is reset. It then deletes one row.
CREATE TABLE visits (made_at date);
INSERT INTO visits VALUES ('2020-01-01');
SET community_core.side_schema = side;
SELECT community_core.create_retention_policy('visits', 'made_at', '30 days', 'delete');
RESET community_core.side_schema;
SELECT community_core.create_retention_policy('visits', 'made_at', '60 days', 'delete');
CALL community_core.apply_retention();
SELECT test.equal(sum(rows), 1, 'deleted rows in the retention log'), test.equal(to_regclass('public.retention_log'), NULL) FROM side.retention_log;

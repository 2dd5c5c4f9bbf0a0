-- modules: none
-- A migration rewrites a table after the reader has taken its snapshot, which then shows no rows.
\ir ../../../support/race.sql
CREATE TABLE visits (pages int, at timestamptz) PARTITION BY RANGE (at);
CREATE TABLE visits_1 PARTITION OF visits DEFAULT;
INSERT INTO visits SELECT n, now() - interval '30 days' FROM generate_series(1, 50) n;
SELECT community_core.create_retention_policy('visits', 'at', '7 days', 'delete');

CALL test.race('ALTER TABLE visits ALTER pages TYPE bigint', $$SELECT test.equal(sum(rows), 50, 'due rows') FROM community_core.retention_due()$$);
SELECT test.equal(error, NULL) FROM test.other;

SELECT test.equal(CASE WHEN test.dblink_exec('other', 'ALTER TABLE visits ALTER pages TYPE int') = 'ALTER TABLE'
                       THEN (SELECT sum(value) FROM community_core.status() WHERE check_name = 'retention_due') END,
                  50, 'due rows in status()');

BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.dblink_exec('other', 'ALTER TABLE visits ALTER pages TYPE bigint');
SELECT test.fails('SELECT FROM community_core.retention_due()', '40001');
ROLLBACK;

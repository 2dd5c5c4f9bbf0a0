-- release: 0.5.0
-- slow
\set modules founders
\ir ../../../support/only_modules.sql
CREATE VIEW published AS SELECT max(published) AS people FROM community_core.benchmark_coverage('shop.by_team');
SELECT community_core.refresh_benchmark('shop.by_team');
SELECT format('ALTER TABLE shop.consent_preferences DROP CONSTRAINT %I', conname)
FROM pg_constraint WHERE conrelid = 'shop.consent_preferences'::regclass AND contype IN ('p', 'u') \gexec
SELECT members[1] AS member, people - cardinality(members) AS others FROM shop.by_team_blocks, published LIMIT 1 \gset
-- The triggers of that release ignored such a row.
SET session_replication_role = replica;
INSERT INTO shop.consent_preferences VALUES (:'member', 'benchmarks', false);
RESET session_replication_role;

ALTER EXTENSION community_core UPDATE;
SELECT test.equal(people, :others) FROM published;
SELECT community_core.refresh_benchmark('shop.by_team', full => true);
SELECT test.equal(people, :others) FROM published;
SELECT test.equal(min(value), 1) FROM community_core.status() WHERE check_name = 'benchmark_consent';

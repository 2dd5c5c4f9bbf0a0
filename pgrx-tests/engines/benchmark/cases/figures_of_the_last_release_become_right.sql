-- release: 0.2.0
-- slow
\set modules founders
\ir ../../../support/only_modules.sql
\ir ../clock.sql
-- Two members of each block have changed, which froze it. People with the usual answer were left without a block.
UPDATE shop.scores SET score = score + 20 WHERE user_id IN (SELECT unnest(members[1:2]) FROM shop.by_team_blocks);
CALL refresh(benchmark => 'shop.by_team');
SELECT test.equal(count(*), 0, 'outdated totals') FROM shop.by_team WHERE team IS NULL;
INSERT INTO shop.scores SELECT test.id(n), 0, 'team 0' FROM generate_series(1, 90) AS n;
INSERT INTO shop.consent_preferences SELECT test.id(n), 'benchmarks', true FROM generate_series(1, 90) AS n;
INSERT INTO shop.by_team_people SELECT test.id(n), '{team 0}', 0, 0 FROM generate_series(1, 90) AS n;
UPDATE shop.by_team_groups SET people = people + 90 WHERE dimensions = '{team 0}';
TRUNCATE shop.by_team_queue, shop.by_team_withdrawn;
UPDATE shop.by_team_blocks SET released_at = now() - interval '1 year';
CREATE TEMP TABLE published AS SELECT block, members FROM shop.by_team_blocks;
GRANT ALL ON founders.irs_by_group TO anon;

ALTER EXTENSION community_core UPDATE;
SELECT test.equal(value, NULL, 'an existing site keeps its blocks') FROM community_core.options('founders.irs_by_group') WHERE name = 'brackets';
SELECT test.equal(has_table_privilege('anon', 'founders.irs_by_group', 'SELECT'), false);
SELECT test.equal(count(*), 0, 'rows that omit most people') FROM shop.by_team WHERE team IS NULL;
CALL refresh('1 day', 'shop.by_team');
SELECT test.equal(count(*), 3) FROM community_core.benchmark_accuracy('shop.by_team') WHERE covered = 1 AND abs(published_average - true_average) <= 0.5;
SELECT test.equal(count(*), 12, 'the blocks stay') FROM published NATURAL JOIN shop.by_team_blocks;

TRUNCATE shop.by_team_benchmark, shop.by_team_people, shop.by_team_blocks, shop.by_team_groups;
CALL refresh(benchmark => 'shop.by_team');
SELECT test.equal(count(*), 3, 'the definition outlasts TRUNCATE') FROM shop.by_team;

-- modules: none
-- In one group, 36 of 40 people have the same score. Two more groups have only equal scores, and
-- one has a single person. An app role reads statistics, coverage and positions.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
SELECT arrive(n, CASE WHEN n > 36 THEN 90 ELSE 20.3 END) FROM generate_series(1, 40) AS n;
SELECT arrive(100 + n, 20, 'usual'), arrive(200 + n, 70, 'unusual') FROM generate_series(1, 6) AS n;
SELECT arrive(300, 50, 'small');
CALL refresh();
SET ROLE authenticated;
SELECT test.equal(array_agg(stage::text), '{seed,NULL}') FROM figures;
SELECT test.equal(array_agg(dimensions ->> 'stage'), '{NULL,seed}') FROM community_core.benchmark_coverage('figures');
SET request.jwt.claims = '{"sub": "1"}';
SELECT test.equal(array_agg(DISTINCT position), '{lower half}') FROM community_core.benchmark_position('figures');
SET request.jwt.claims = '{"sub": 40}';
SELECT test.equal(array_agg(DISTINCT position), '{top quarter}') FROM community_core.benchmark_position('figures');
SET request.jwt.claims = '{"sub": "no number"}';
SELECT test.equal(count(*), 0, 'positions for a malformed id') FROM community_core.benchmark_position('figures');

-- modules: none
-- A group has nine people, with the scores 1 to 8 and 100. The two with the highest scores ask for
-- their position.
\ir ../clock.sql
\ir ../community.sql
SELECT arrive(n, CASE n WHEN 9 THEN 100 ELSE n END) FROM generate_series(1, 9) AS n;
CALL refresh();
SELECT test.equal((average, median)::text, '(15,)', 'average and median') FROM figures WHERE stage = 'seed';
SET request.jwt.claims = '{"sub": "8"}';
SELECT test.equal(array_agg(DISTINCT position), '{lower half}') FROM community_core.benchmark_position('figures');
SET request.jwt.claims = '{"sub": "9"}';
SELECT test.equal(array_agg(DISTINCT position), '{upper half}') FROM community_core.benchmark_position('figures');

-- modules: none
-- A survey has 49 people, each in a different team, and then a fiftieth answers. benchmark_coverage
-- is read for the total at each stage.
\ir ../clock.sql
\ir ../survey.sql
CALL define('question');
INSERT INTO answers SELECT n, 'q1', n, NULL, n FROM generate_series(1, 49) AS n;
CALL refresh();
CREATE VIEW total AS SELECT reason, published FROM community_core.benchmark_coverage('figures') WHERE dimensions = '{}';
SELECT test.equal(reason, 'too few people for a total') FROM total;
INSERT INTO answers VALUES (50, 'q1', 50, NULL, 50);
CALL refresh();
SELECT test.equal(reason, 'waiting for the monthly deal') FROM total;
CALL refresh('30 days');
SELECT test.equal(published, 50, 'people in the total') FROM total;

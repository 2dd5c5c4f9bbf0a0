-- modules: none
-- Random groups have values on a scale. The model computes each statistic with percentile_cont and
-- avg, from the lower ends of the brackets, their upper ends, and values spread evenly between.
SELECT setseed(0.7);
CREATE TABLE people (id integer PRIMARY KEY, team integer, score float8, agreed boolean);
INSERT INTO people SELECT row_number() OVER (), team, 2 * team * random() + 45 * (team % 3) * random() ^ 2, true
FROM generate_series(1, 30) AS team, generate_series(1, 2 + team);
SET client_min_messages = error;
SELECT community_core.benchmark_brackets('scores', 'people', 'id', 'score', 'agreed', '{team}', minimum => 0, maximum => 120,
                                         edges => '{0,10,20,30,40,50,60,70,80,90,100}');

CREATE VIEW model AS
WITH person AS (
    SELECT team, low, CASE WHEN low = 100 THEN 1e9 ELSE low + 10 END AS high,
           low + CASE WHEN low = 100 THEN 1e9 ELSE 10 END * (row_number() OVER own - 0.5) / count(*) OVER own AS spread
    FROM people, least(10 * floor(score / 10), 100) AS low WHERE score <= 120 WINDOW own AS (PARTITION BY team, low)),
computed AS (
    SELECT team, count(*) AS people, avg(low) || percentile_cont(at) WITHIN GROUP (ORDER BY low) AS lows,
           avg(high) || percentile_cont(at) WITHIN GROUP (ORDER BY high) AS highs,
           avg(spread) || percentile_cont(at) WITHIN GROUP (ORDER BY spread) AS estimates
    FROM person, CAST('{0.5,0.25,0.75}' AS float8[]) AS at GROUP BY team, at
    HAVING count(*) >= 5 AND 8 * count(*) >= 7 * (SELECT count(*) FROM people WHERE team = person.team))
SELECT team, n, CASE WHEN (n <= 2 OR people >= 20) AND high < 1e6
                      AND (high - low) / 2 <= 1e-6 + greatest((low + high) / 8, CASE WHEN highs[4] < 1e6 THEN (estimates[4] - estimates[3]) / 2 END)
                     THEN estimate END AS expected
FROM computed, unnest(lows, highs, estimates) WITH ORDINALITY AS statistic (low, high, estimate, n);

SELECT test.holds(coalesce(abs(shown - expected) <= 0.501, num_nulls(shown, expected) = 2), format('team %s, statistic %s: %s for %s', team, n, shown, expected))
FROM (SELECT * FROM model WHERE team IN (SELECT team FROM model WHERE n <= 2 AND expected IS NOT NULL)) AS model
FULL JOIN (SELECT team, n, shown FROM scores, unnest(ARRAY[average, median, p25, p75]) WITH ORDINALITY AS one (shown, n) WHERE team IS NOT NULL) AS ours
USING (team, n);
SELECT test.holds(count(p25) > 3 AND count(average) < count(*) AND count(*) < 29, 'quartiles, hidden averages and hidden rows occur') FROM scores;

CREATE TABLE bars AS
SELECT (dimensions ->> 'team')::integer AS team, lower_bound, upper_bound, contributors, lag(upper_bound) OVER (PARTITION BY dimensions ORDER BY ordinality)
FROM community_core.benchmark_histogram('scores') WITH ORDINALITY;
SELECT test.holds(contributors >= 5 AND lower_bound IS NOT DISTINCT FROM lag AND contributors = (
    SELECT count(*) / 5 * 5 FROM people
    WHERE coalesce(team = bars.team, true) AND score <= 120 AND score::numeric <@ numrange(lower_bound, upper_bound)), bars::text) FROM bars;
SELECT test.equal(ARRAY(SELECT team FROM bars WHERE upper_bound IS NULL ORDER BY 1), ARRAY(SELECT team FROM scores ORDER BY 1), 'groups with bars');

-- A reader needs what the view needs, and sees nothing of a change within a bracket.
SELECT ARRAY(SELECT community_core.benchmark_histogram('scores')::text) || ARRAY(SELECT scores::text FROM scores) AS before \gset
UPDATE people SET score = 10 * floor(score / 10) + 9 * random() WHERE score < 100;
SET ROLE authenticated;
SELECT test.fails($$SELECT community_core.benchmark_histogram('scores')$$, '42501');
RESET ROLE;
GRANT SELECT ON scores TO authenticated;
SET ROLE authenticated;
SELECT test.equal(ARRAY(SELECT community_core.benchmark_histogram('scores')::text) || ARRAY(SELECT scores::text FROM scores), :'before');
RESET ROLE;
SELECT community_core.set_option('scores', 'brackets', NULL);
SELECT test.fails($$SELECT community_core.benchmark_histogram('scores')$$, '55000', 'blocks');

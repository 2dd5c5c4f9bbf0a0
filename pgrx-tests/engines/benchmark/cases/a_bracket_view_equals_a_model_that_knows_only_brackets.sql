-- modules: none
-- Random people get scores, consents and two dimensions, any of which may be NULL. The model knows
-- only their brackets of 20 points, which have no end beyond the edges. It computes each statistic from
-- the lower ends, from the upper ends, and from values that are spread evenly over each bracket.
CREATE TABLE "The <people>" (id text PRIMARY KEY, "<k>" float8, state text, "Bracket" integer, "I agree" boolean) PARTITION BY HASH (id);
CREATE TABLE everybody PARTITION OF "The <people>" FOR VALUES WITH (MODULUS 1, REMAINDER 0);
SELECT community_core.create_bracket_view('"By <keys>"', '"The <people>"', 'id', '<k>', 'I agree', '{-20,0,20,40,60,80,100}', '{state,Bracket}');

CREATE VIEW model AS
WITH person AS (
    SELECT label.*, low, high, low + (high - low) * (row_number() OVER own - 0.5) / count(*) OVER own AS spread
    FROM everybody AS person,
         LATERAL (SELECT DISTINCT * FROM unnest(ARRAY[state, NULL]) AS a (state), unnest(ARRAY["Bracket", NULL]) AS b ("Bracket")) AS label,
         LATERAL (SELECT CASE WHEN "<k>" < -20 THEN -1e9 ELSE least(20 * floor("<k>" / 20), 100) END,
                         CASE WHEN "<k>" > 100 THEN 1e9 ELSE greatest(20 * floor("<k>" / 20) + 20, -20) END) AS bracket (low, high)
    WHERE "I agree" AND "<k>" <> 'NaN' WINDOW own AS (PARTITION BY label.state, label."Bracket", low)),
computed AS (
    SELECT state, "Bracket", count(*) / 5 * 5 AS contributors,
           CASE WHEN avg(high - low) <= abs(avg(low + high)) / 4 THEN avg(spread) END AS average,
           CASE WHEN 3 * percentile_cont(0.5) WITHIN GROUP (ORDER BY high) <= 5 * percentile_cont(0.5) WITHIN GROUP (ORDER BY low)
                 AND percentile_cont(0.5) WITHIN GROUP (ORDER BY low) > 0 THEN percentile_cont(0.5) WITHIN GROUP (ORDER BY spread) END AS median
    FROM person GROUP BY 1, 2 HAVING count(*) >= 5)
SELECT * FROM computed WHERE num_nonnulls(average, median) > 0;

SET jit = off;
SELECT setseed(0.13);
DO $$
DECLARE
    compared integer := 0;
BEGIN
    FOR round IN 1..test.short_or_long(12, 120) LOOP
        DELETE FROM everybody;
        INSERT INTO everybody
        SELECT n, CASE WHEN random() < 0.9 THEN 123 * random() ^ 0.7 - 22 ELSE ('{NaN,NULL,Infinity,-1e300,20}'::float8[])[1 + n % 5] END,
               nullif(floor(3 * random()), 0), nullif(floor(3 * random()), 0), (ARRAY[true, true, true, true, false])[ceil(6 * random())]
        FROM generate_series(1, 15 + 5 * (round % 12)) AS n;

        PERFORM test.holds(shown.contributors = model.contributors
                           AND coalesce(abs(shown.average - model.average) <= 0.501, num_nulls(shown.average, model.average) = 2)
                           AND coalesce(abs(shown.median - model.median) <= 0.501, num_nulls(shown.median, model.median) = 2), format('%s equals %s', shown, model))
        FROM "By <keys>" AS shown FULL JOIN model ON (shown.state, shown."Bracket")::text = (model.state, model."Bracket")::text;
        compared := compared + (SELECT count(*) FROM model);
    END LOOP;
    PERFORM test.holds(compared > 12, 'groups are compared');
END $$;

-- modules: none
-- Random people get scores, consents and two dimensions, any of which may be NULL. The model knows
-- only their brackets of 20 points, and treats each person as 100 points spread over the bracket.
-- It omits a group if more than a tenth of its values are beyond the edges.
CREATE TABLE "The <people>" (id text PRIMARY KEY, "<k>" float8, state text, "Bracket" integer, "I agree" boolean) PARTITION BY HASH (id);
CREATE TABLE everybody PARTITION OF "The <people>" FOR VALUES WITH (MODULUS 1, REMAINDER 0);
SELECT community_core.create_bracket_view('"By <keys>"', '"The <people>"', 'id', '<k>', 'I agree', '{-40,-20,0,20,40,60}', '{state,Bracket}');

CREATE VIEW model AS
SELECT label.*, count(*) / 500 * 5 AS contributors, avg(point) AS average, percentile_cont(0.5) WITHIN GROUP (ORDER BY point) AS median
FROM everybody AS person,
     LATERAL (SELECT DISTINCT * FROM unnest(ARRAY[state, NULL]) AS a (state), unnest(ARRAY["Bracket", NULL]) AS b ("Bracket")) AS label,
     LATERAL (SELECT 20 * floor(least(greatest("<k>", -40), 59) / 20) + n / 5 FROM generate_series(0.5, 99.5) AS n) AS spread (point)
WHERE "I agree" AND "<k>" <> 'NaN' GROUP BY 1, 2
HAVING count(*) >= 500 AND 10 * count(*) FILTER (WHERE "<k>" NOT BETWEEN -40 AND 60) <= count(*);

SET jit = off;
SELECT setseed(0.13);
DO $$
DECLARE
    compared integer := 0;
BEGIN
    FOR round IN 1..test.short_or_long(12, 120) LOOP
        DELETE FROM everybody;
        INSERT INTO everybody
        SELECT n, CASE WHEN random() < 0.9 THEN 104 * random() - 42 ELSE ('{NaN,NULL,Infinity,-1e300,20}'::float8[])[1 + n % 5] END,
               nullif(floor(3 * random()), 0), nullif(floor(3 * random()), 0), (ARRAY[true, true, true, true, false])[ceil(6 * random())]
        FROM generate_series(1, 15 + 5 * (round % 12)) AS n;

        PERFORM test.holds(shown.contributors = model.contributors AND abs(shown.average - model.average) <= 0.501
                           AND abs(shown.median - model.median) <= 0.7, format('%s equals %s', shown, model))
        FROM "By <keys>" AS shown FULL JOIN model ON (shown.state, shown."Bracket")::text = (model.state, model."Bracket")::text;
        compared := compared + (SELECT count(*) FROM model);
    END LOOP;
    PERFORM test.holds(compared > 12, 'groups are compared');
END $$;

-- modules: none
-- slow
-- Of 51 people, some have the same bonus, and the others 6,000 or more. The mean of four zeros and one bonus would reveal that bonus.
CREATE TABLE staff (id int PRIMARY KEY, bonus int, agreed boolean);
CREATE FUNCTION quantiles(sharing int, shared int, sign int, spread int) RETURNS SETOF numeric[] LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.drop_benchmark(name), community_core.forget_rules('staff') FROM community_core.benchmarks();
    DELETE FROM staff;
    INSERT INTO staff SELECT n, sign * CASE WHEN n <= sharing THEN shared + spread * n ELSE 6000 + 100 * (n - sharing - 1) END, true
    FROM generate_series(1, 51) AS n;
    PERFORM community_core.benchmark_table('bonuses', 'staff', 'id', 'bonus', 'agreed');
    RETURN QUERY SELECT ARRAY[p25, median, p75] FROM community_core.benchmark('bonuses');
    RETURN QUERY SELECT ARRAY[p25, median, p75] FROM community_core.benchmark_once('SELECT id AS subject, bonus AS value, agreed AS consent FROM staff');
    RETURN QUERY SELECT array_agg(quantile ORDER BY fraction) FROM (
        SELECT fraction, community_core.k_anonymous_percentile(test.id(id), bonus, fraction, 5) AS quantile
        FROM staff, unnest('{0.25,0.5,0.75}'::float8[]) AS fraction GROUP BY fraction) AS each;
END $$;

SELECT test.equal(count(*) FILTER (WHERE found = expected::numeric[]), 3, format('%s: %s', claim, array_agg(found::text)))
FROM (VALUES (27, 0, 1, '{0,0,7000}', 'the median is among the zeros'),
             (27, 500, 1, '{500,500,7000}', 'another shared value'),
             (27, 0, -1, '{-7100,0,0}', 'negative values'),
             (25, 0, 1, '{0,NULL,7200}', 'two zeros are in the window of the median'),
             (39, 0, 1, '{0,0,0}', 'the upper quartile is among the zeros'),
             (11, 0, 1, '{NULL,7400,8600}', 'one zero is in the window of the lower quartile'),
             (24, 5900, 1, '{5900,6100,7300}', 'the shared value is near the others')) AS cases (sharing, shared, sign, expected, claim)
LEFT JOIN quantiles(sharing, shared, sign, 0) AS found ON true GROUP BY claim;

-- Small amounts that all differ conceal one bonus no better than zeros do.
SELECT test.equal(array_agg(found[2]), '{NULL,NULL,NULL}'::numeric[], 'one bonus among small amounts') FROM quantiles(27, 0, 1, 1) AS found;
SELECT test.equal(array_agg(found[2]), '{NULL,NULL,NULL}'::numeric[], 'one debt among small amounts') FROM quantiles(27, 0, -1, 1) AS found;

-- modules: none
-- Each series is one sample. People have up to two values, of which either can be outside the range.
SELECT setseed(0.99);
CREATE TABLE answers AS
SELECT series, subject, now() - age * interval '1 day' AS observed_at, 20 + random() * (60 + series % 40) AS value, floor(ln(subject)) AS team
FROM generate_series(1, test.short_or_long(80, 400)) AS series, generate_series(1, 20 + series % 13) AS subject, generate_series(0, subject % 2) AS age;
CREATE TABLE consents AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 30) AS n;
INSERT INTO consents VALUES (9, 'benchmarks', false);
SELECT community_core.create_benchmark('figures', 'TABLE answers', '{team}', consent => 'consents', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark('figures');

CREATE TABLE recount AS
SELECT jsonb_build_object('series', series::text) AS dimensions, avg(value) AS truth, abs(average / avg(value) - 1) > 0.05 AS is_wrong
FROM answers JOIN figures USING (series)
WHERE figures.team IS NULL AND subject <= 30 AND subject <> 9 AND observed_at > now() - interval '12 hours' GROUP BY series, average;
SELECT test.holds(avg(is_wrong::integer) BETWEEN 0.2 AND 0.8, 'both kinds occur') FROM recount;
SELECT test.holds(every(is_far = is_wrong AND (NOT is_full OR abs(true_average - truth) < 1e-9)))
FROM unnest('{true,false}'::boolean[]) AS is_full, community_core.benchmark_accuracy('figures', is_full) JOIN recount USING (dimensions);

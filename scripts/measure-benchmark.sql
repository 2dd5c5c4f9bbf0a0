-- The steps of scripts/measure-benchmark. The value and four dimensions of each person arrive on standard input.
\o /dev/null
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
\ir ../pgrx-tests/engines/benchmark/arrivals.sql
\copy coming (value, a, b, c, d) FROM pstdin (FORMAT csv)
CALL define(:dimensions, nullif(:'maximum', '')::float8);
CREATE INDEX ON coming (id);
ANALYZE coming;

CREATE TEMP TABLE results AS SELECT 0 AS place, 0 AS people, 0 AS steps, * FROM score WITH NO DATA;
SELECT format('CALL simulate(%s, %s, %s)', people, steps, seed), format('INSERT INTO results SELECT %s, %s, %s, * FROM score', place, people, steps)
FROM string_to_table(:'runs', ' ') WITH ORDINALITY AS run (run, place), generate_series(1, :seeds) AS seed,
     LATERAL (SELECT least(split_part(run, '/', 1)::integer, (SELECT count(*) FROM coming)), split_part(run, '/', 2)::integer) AS size (people, steps) \gexec
\o
SELECT people || CASE steps WHEN 1 THEN ' at once' ELSE format(' over %s days', 4 * steps) END AS people,
       round(avg(visible), 1) AS "groups visible, %", round(avg(of_one_dimension), 1) AS "of one dimension",
       round(avg(of_twenty), 1) AS "of 20 people and more", round(avg(error), 1) AS "error of the mean, 95th percentile",
       round(avg(of_total), 1) AS "of the total"
FROM results GROUP BY place, results.people, steps ORDER BY place;

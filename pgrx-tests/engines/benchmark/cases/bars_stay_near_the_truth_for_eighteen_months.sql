-- modules: none
-- slow
-- In communities of three sizes, with and without churn, the groups must keep blocks whose averages are
-- close to the truth, even where the margin of error would hide them.
-- The results are means over months 10 to 18, and in the long form over three seeds.
\ir ../simulation.sql
SELECT test.show_rough_rows('figures');
CREATE TEMP TABLE targets (people, error, visible) AS VALUES (1000, 1.5, 1), (400, 2.5, 0.99), (100, 7, 0.93);
SELECT format('CALL simulate(%s, %s, %s)', people, churn, seed)
FROM targets, unnest('{0,0.03}'::numeric[]) AS churn, generate_series(1, test.short_or_long(1, 3)) AS seed \gexec
SELECT test.equal(count(*) FILTER (WHERE result.error <= targets.error AND result.visible >= targets.visible), 6, string_agg(result::text, ' '))
FROM targets JOIN (SELECT people, churn, avg(abs(published - truth)) AS error, avg(num_nonnulls(published)) AS visible
                   FROM bars GROUP BY people, churn) AS result USING (people);

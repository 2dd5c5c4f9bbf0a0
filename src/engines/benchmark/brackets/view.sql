-- The statistics of brackets, as WITH queries. Only "person" and "bin" read the exact values. A
-- person whose bracket is NULL has a value outside a benchmark's range, and is in no statistic.
WITH person AS (<people>),
bin AS (
    SELECT <keys> bracket, count(bracket) AS people, count(*) AS everybody,
           count(*) FILTER (WHERE bracket IS NULL OR exact NOT BETWEEN <outer_edges>) AS beyond
    FROM person WHERE state IN ('included', 'beyond the edges')
    GROUP BY bracket <cube>),
-- The people of a bracket are assumed to be spread evenly over it. "middle" is the position of the
-- group's median, from 0 at the bracket's lower bound to 1 at its upper bound. If the median lies
-- between two brackets, both match, and it becomes the middle of the gap. "first" and "third"
-- are the positions of the quartiles.
ranked AS (
    SELECT <keys> people, everybody, beyond, (<bounds>)[bracket] AS low, (<bounds>)[bracket + 1] AS high,
           (sum(people) OVER own / 2 - sum(people) OVER (own ORDER BY bracket) + people) / nullif(people, 0) AS middle,
           (sum(people) OVER own / 4 - sum(people) OVER (own ORDER BY bracket) + people) / nullif(people, 0) AS first,
           (sum(people) OVER own * 0.75 - sum(people) OVER (own ORDER BY bracket) + people) / nullif(people, 0) AS third
    FROM bin WINDOW own AS (PARTITION BY <keys> true::boolean)),
-- This name marks the view as ours. MATERIALIZED keeps a reader's conditions away from the table,
-- where EXPLAIN ANALYZE would count the people of a hidden group.
community_core_brackets AS MATERIALIZED (
    SELECT <keys> sum(people)::bigint / <band> * <band> AS contributors,
           round(sum(people * (low + high) / 2) / sum(people), <scale>) AS average,
           -- A quantile keeps two digits of its own bracket's width. One large value would otherwise round it to 0.
           round(avg(low + middle * (high - low)) FILTER (WHERE middle BETWEEN 0 AND 1),
                 greatest(<scale>, 1 - floor(log(min(high - low) FILTER (WHERE middle BETWEEN 0 AND 1)))::integer)) AS median,
           round(avg(low + first * (high - low)) FILTER (WHERE first BETWEEN 0 AND 1),
                 greatest(<scale>, 1 - floor(log(min(high - low) FILTER (WHERE first BETWEEN 0 AND 1)))::integer)) AS p25,
           round(avg(low + third * (high - low)) FILTER (WHERE third BETWEEN 0 AND 1),
                 greatest(<scale>, 1 - floor(log(min(high - low) FILTER (WHERE third BETWEEN 0 AND 1)))::integer)) AS p75,
           -- Both reasons for hiding a row count people, because amounts would reveal exact values.
           sum(beyond) > <share_beyond> * sum(everybody) AS is_beyond_edges,
           NOT <is_even> AND sum(people * (high - low)) > 0.22 * abs(sum(people * (low + high))) AS has_wide_brackets
    FROM ranked GROUP BY <keys> ()
    -- Without the subquery, the planner of a new session could read the setting before the call of
    -- is_anonymous_guest() has loaded the library that defines it.
    HAVING sum(people) >= greatest(<k>, (SELECT current_setting('community_core.min_k')::integer)))

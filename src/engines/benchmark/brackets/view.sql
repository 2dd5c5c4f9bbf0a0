-- The query of a bracket view. Only "person" reads the exact values.
WITH person AS (<people>),
bin AS (
    SELECT <keys> bracket, count(*) AS people FROM person WHERE state IN ('included', 'beyond the edges')
    GROUP BY bracket <cube>),
-- The people of a bracket are assumed to be spread evenly over it. "place" is the position of the
-- group's median, from 0 at the bracket's lower bound to 1 at its upper bound. If the median lies
-- between two brackets, both match, and it becomes the middle of the gap.
ranked AS (
    SELECT <keys> people, (<bounds>)[bracket] AS low, (<bounds>)[bracket + 1] AS high,
           (sum(people) OVER own / 2 - sum(people) OVER (own ORDER BY bracket) + people) / people AS place
    FROM bin WINDOW own AS (PARTITION BY <keys> true::boolean)),
-- This name marks the view as ours. MATERIALIZED keeps a reader's conditions away from the table,
-- where EXPLAIN ANALYZE would count the people of a hidden group.
community_core_brackets AS MATERIALIZED (
    SELECT <keys> sum(people)::bigint / <band> * <band> AS contributors,
           round(sum(people * (low + high) / 2) / sum(people), <scale>) AS average,
           round(avg(low + place * (high - low)) FILTER (WHERE place BETWEEN 0 AND 1), <scale>) AS median
    FROM ranked GROUP BY <keys> ()
    -- Without the subquery, the planner of a new session could read the setting before the call of
    -- is_anonymous_guest() has loaded the library that defines it.
    HAVING sum(people) >= greatest(<k>, (SELECT current_setting('community_core.min_k')::integer)))
SELECT <outputs> contributors, average, median FROM community_core_brackets
WHERE NOT community_core.is_anonymous_guest()

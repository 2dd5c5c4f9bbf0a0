-- The query of a bracket view. Only "person" reads the exact values.
WITH person AS (<people>),
bin AS (
    SELECT <keys> bracket, count(*) AS people FROM person WHERE state IN ('included', 'beyond the edges')
    GROUP BY bracket <cube>),
-- This name marks the view as ours. MATERIALIZED keeps a reader's conditions away from the table,
-- where EXPLAIN ANALYZE would count the people of a hidden group.
community_core_brackets AS MATERIALIZED (
    SELECT <keys> sum(people)::bigint / <k> * <k> AS contributors,
           community_core.bracket_statistics(<bounds>::numeric[]::float8[], array_agg(bracket), array_agg(people)) AS statistics
    FROM bin GROUP BY <keys> ()
    -- Without the subquery, the planner of a new session could read the setting before the call of
    -- is_anonymous_guest() has loaded the library that defines it.
    HAVING sum(people) >= greatest(<k>, (SELECT current_setting('community_core.min_k')::integer)))
SELECT <outputs> contributors, statistics[1] AS average, statistics[2] AS median FROM community_core_brackets
WHERE num_nonnulls(statistics[1], statistics[2]) > 0 AND NOT community_core.is_anonymous_guest()

-- The rows reach monitoring, so they contain no statistic.
SELECT b.name, CASE far.groups WHEN 0 THEN 'ok' ELSE 'warn' END, far.groups::numeric,
       CASE WHEN far.groups > 0 THEN 'a published average is far from the true one'
            WHEN far.has_figure THEN 'the published averages are near the true ones'
            WHEN b.refreshed_at IS NULL THEN 'publishes nothing before its first refresh'
            WHEN far.has_people THEN format('publishes nothing, and benchmark_coverage(%L) has the reason for each group', b.name)
            ELSE format('publishes nothing, because no person has both a value and a consent in the category "%s"', b.consent_category) END,
       CASE WHEN far.groups > 0 THEN format('SELECT * FROM community_core.benchmark_accuracy(%L) WHERE is_far', b.name) END AS repair,
       'to compare the published averages with the true ones' AS purpose
FROM (SELECT b.* FROM community_core.benchmarks() b, parse_ident(b.name) AS part, pg_views v
      WHERE (v.schemaname, v.viewname, v.viewowner) = (part[1]::name, part[2]::name, current_user) OFFSET 0) AS b
CROSS JOIN LATERAL (
    -- Small combinations of several dimensions differ by chance.
    SELECT count(*) FILTER (WHERE a.is_far AND (a.people >= 100 OR (SELECT count(*) FROM jsonb_object_keys(a.dimensions - 'series')) <= 1)) AS groups,
           count(a.published_average) > 0 AS has_figure, count(*) > 0 AS has_people
    FROM community_core.benchmark_accuracy(b.name, false) a) AS far
ORDER BY b.name

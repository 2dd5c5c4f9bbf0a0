-- Checks of benchmarks, as their owner. Columns as in engines.sql. The rows reach monitoring, so they contain no figure.

SELECT 'benchmark_accuracy', b.name, CASE far.groups WHEN 0 THEN 'ok' ELSE 'warn' END, far.groups::numeric, 'groups',
       CASE WHEN far.groups > 0 THEN 'a published average is far from the true one'
            WHEN far.has_figure THEN 'the published averages are near the true ones'
            WHEN b.refreshed_at IS NULL THEN 'publishes nothing before its first refresh'
            WHEN far.has_people THEN format('publishes nothing, and benchmark_coverage(%L) has the reason for each group', b.name)
            ELSE format('publishes nothing, because no person has both a value and a consent in the category "%s"', b.consent_category) END,
       CASE WHEN far.groups > 0 THEN format('SELECT * FROM community_core.benchmark_accuracy(%L) WHERE is_far', b.name) END
FROM (SELECT b.* FROM community_core.benchmarks() b, parse_ident(b.name) AS part, pg_views v
      WHERE (v.schemaname, v.viewname, v.viewowner) = (part[1]::name, part[2]::name, current_user) OFFSET 0) AS b
CROSS JOIN LATERAL (
    -- Small combinations of several dimensions differ by chance.
    SELECT count(*) FILTER (WHERE a.is_far AND (a.people >= 100 OR (SELECT count(*) FROM jsonb_object_keys(a.dimensions - 'series')) <= 1)) AS groups,
           count(a.published_average) > 0 AS has_figure, count(*) > 0 AS has_people
    FROM community_core.benchmark_accuracy(b.name, false) a) AS far
ORDER BY b.name;

SELECT DISTINCT 'benchmark_source', c.oid::regclass::text, 'error', 1::numeric, 'benchmarks',
       'has lost its source or its consent table, and publishes nothing', 'Call create_benchmark again, or drop_benchmark.'
FROM pg_depend d JOIN pg_rewrite r ON (d.classid, d.objid) = ('pg_rewrite'::regclass, r.oid) JOIN pg_class c ON c.oid = r.ev_class
WHERE (d.refclassid, d.refobjid) = ('pg_proc'::regclass, 'community_core.benchmark(text)'::regprocedure)
  AND pg_has_role(c.relowner, 'USAGE')
  AND CASE WHEN NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = c.relnamespace AND relname = (c.relname || '_source')::name)
           THEN strpos(pg_get_ruledef(r.oid), quote_literal(c.oid::regclass)) > 0 END;

-- Benchmarks whose published view still exists, but whose source view was dropped.
SELECT DISTINCT c.oid::regclass::text, 'error', 1::numeric,
       'has lost its source or its consent table, and publishes nothing',
       'Restore the table, and repeat the call that created the benchmark.' AS advice,
       ARRAY['if the benchmark is no longer needed', format('SELECT community_core.drop_benchmark(%L)', c.oid::regclass)] AS choices
FROM pg_depend d JOIN pg_rewrite r ON (d.classid, d.objid) = ('pg_rewrite'::regclass, r.oid) JOIN pg_class c ON c.oid = r.ev_class
WHERE (d.refclassid, d.refobjid) = ('pg_proc'::regclass, 'community_core.benchmark(text)'::regprocedure)
  AND pg_has_role(c.relowner, 'USAGE')
  AND CASE WHEN NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = c.relnamespace AND relname = (c.relname || '_source')::name)
           THEN strpos(pg_get_ruledef(r.oid), quote_literal(c.oid::regclass)) > 0 END

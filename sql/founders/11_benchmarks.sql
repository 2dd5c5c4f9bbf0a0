-- Benchmarks of investor readiness by stage and by industry. The benchmark engine keeps the
-- figures, because a materialized view would include withdrawn people until its next refresh. Two
-- views take the place of an adopted database's materialized views. A new installation also runs
-- defaults/benchmark_brackets.sql.

SELECT community_core.create_benchmark(
    'irs_by_group',
    $$SELECT p.id AS subject, s.overall_score AS value, s.created_at AS observed_at, p.stage, p.industry
      FROM profiles p JOIN investor_readiness_scores s ON s.user_id = p.id$$,
    dimensions => '{stage,industry}',
    consent_category => 'benchmarks',
    consent => 'consent_preferences',
    watch => '{"profiles": "id", "investor_readiness_scores": "user_id"}',
    minimum => 0, maximum => 100);

CREATE OR REPLACE VIEW benchmark_stage_aggregates WITH (security_barrier, security_invoker) AS
SELECT stage, contributors AS founder_count, average::numeric(5,2) AS avg_irs_score,
       median AS median_irs_score
FROM irs_by_group
WHERE stage IS NOT NULL AND industry IS NULL;
COMMENT ON VIEW benchmark_stage_aggregates IS
    'Investor readiness by stage, of at least five consenting founders with a score. founder_count counts only the published founders, and is rounded down to a multiple of five. With blocks instead of brackets, a group whose average may be far off has no row, and median_irs_score needs eleven published founders.';
CREATE OR REPLACE VIEW benchmark_industry_aggregates WITH (security_barrier, security_invoker) AS
SELECT industry, contributors AS founder_count, average::numeric(5,2) AS avg_irs_score,
       median AS median_irs_score
FROM irs_by_group
WHERE industry IS NOT NULL AND stage IS NULL;
COMMENT ON VIEW benchmark_industry_aggregates IS
    'Investor readiness by industry, of at least five consenting founders with a score. founder_count counts only the published founders, and is rounded down to a multiple of five. With blocks instead of brackets, a group whose average may be far off has no row, and median_irs_score needs eleven published founders.';
GRANT SELECT ON irs_by_group, benchmark_stage_aggregates, benchmark_industry_aggregates
    TO authenticated, service_role;

CREATE OR REPLACE FUNCTION refresh_benchmark_aggregates() RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM community_core.refresh_benchmark($name$@schema@.irs_by_group$name$);
END;
$$;
COMMENT ON FUNCTION refresh_benchmark_aggregates() IS
$$Brings the benchmark's views up to date with new scores and consents.

A withdrawn consent takes effect without a refresh. With brackets, so does every other change.
Errors: None.
Example:
-- As the service:
SELECT refresh_benchmark_aggregates();
SELECT stage FROM benchmark_stage_aggregates;$$;
GRANT EXECUTE ON FUNCTION refresh_benchmark_aggregates() TO service_role;

-- A wrapper for PostgREST clients, which can call functions in this schema but not in
-- community_core.
CREATE OR REPLACE FUNCTION benchmark_position()
RETURNS TABLE (stage text, industry text, "position" text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT own.dimensions ->> 'stage', own.dimensions ->> 'industry', own.position
    FROM community_core.benchmark_position($name$@schema@.irs_by_group$name$) AS own;
$$;
COMMENT ON FUNCTION benchmark_position() IS
$$Returns the caller's position in each published group that the caller belongs to.
Returns: One row for each group, and none if the caller has no consent or no score. A `stage` or `industry` of NULL means any. `position` is
`top quarter`, `upper half`, `lower half` or `bottom quarter`.
Errors:
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT stage, position FROM benchmark_position() WHERE stage IS NOT NULL AND industry IS NULL;$$;
GRANT EXECUTE ON FUNCTION benchmark_position() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION benchmark_coverage()
RETURNS TABLE (stage text, industry text, reason text, back_on date)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT known.dimensions ->> 'stage', known.dimensions ->> 'industry', known.reason, known.back_on
    FROM community_core.benchmark_coverage($name$@schema@.irs_by_group$name$) AS known;
$$;
COMMENT ON FUNCTION benchmark_coverage() IS
$$Returns the reason why a stage or an industry has no figure.
Returns: One row for each group. A `stage` or `industry` of NULL means any. `reason` is NULL if the group has a figure, and otherwise
`people rest`. `back_on` is the day on which enough people have rested. A group without a row has too few people, or cannot be published
yet.
Errors:
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT stage, reason, back_on FROM benchmark_coverage() WHERE stage = 'seed' AND industry IS NULL;$$;
GRANT EXECUTE ON FUNCTION benchmark_coverage() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION benchmark_shares()
RETURNS TABLE (stage text, industry text, share numeric)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT published.dimensions ->> 'stage', published.dimensions ->> 'industry', published.share
    FROM community_core.benchmark_shares($name$@schema@.irs_by_group$name$) AS published;
$$;
COMMENT ON FUNCTION benchmark_shares() IS
$$Returns the share of each group's consenting founders with a score that its statistics include.
Returns: One row for each published group. A `stage` or `industry` of NULL means any. `share` is
rounded down to tenths.
Errors:
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT stage, share FROM benchmark_shares() WHERE stage = 'seed' AND industry IS NULL;$$;
GRANT EXECUTE ON FUNCTION benchmark_shares() TO authenticated, service_role;

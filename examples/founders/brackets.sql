-- Replaces the benchmark of a small founders site by statistics that use only the 20-point bracket
-- of each score. Read "Benchmarks" in docs/modules/founders.md before you run this.
REVOKE SELECT ON founders.irs_by_group FROM authenticated;

CREATE VIEW public.readiness WITH (security_barrier) AS
SELECT stage, industry, count(DISTINCT p.id) / 5 * 5 AS founders,
       round(avg(bracket + point)) AS average,
       round(percentile_cont(0.5)
             WITHIN GROUP (ORDER BY bracket + point)::numeric) AS median
FROM founders.profiles AS p
JOIN auth.users AS account ON account.id = p.id
JOIN founders.consent_preferences AS c ON c.user_id = p.id
CROSS JOIN LATERAL (
    SELECT floor(least(overall_score, 99) / 20) * 20 AS bracket
    FROM founders.investor_readiness_scores
    WHERE user_id = p.id AND overall_score IS NOT NULL
    ORDER BY created_at DESC, bracket DESC LIMIT 1) AS latest
CROSS JOIN generate_series(0.5, 19.5) AS point
WHERE c.category = 'benchmarks' AND c.enabled
  AND to_jsonb(account) ->> 'is_anonymous' IS DISTINCT FROM 'true'
  AND NOT community_core.is_anonymous_guest()
GROUP BY GROUPING SETS (stage, industry)
HAVING count(DISTINCT p.id) >= 5 AND num_nonnulls(stage, industry) = 1;
REVOKE ALL ON public.readiness FROM PUBLIC, anon;
GRANT SELECT ON public.readiness TO authenticated;

-- modules: founders
-- The site uses blocks. Five founders of one stage have an average far above their median. Then seven more join.
SET search_path = founders;
SELECT community_core.set_option('irs_by_group', 'brackets', NULL);
CREATE PROCEDURE public.join_with(scores integer[]) LANGUAGE sql AS $$
    INSERT INTO auth.users (id) SELECT test.id(unnest(scores));
    INSERT INTO profiles SELECT test.id(unnest(scores)), 'seed', 'health';
    INSERT INTO investor_readiness_scores (user_id, overall_score) SELECT test.id(n), n FROM unnest(scores) AS n;
    INSERT INTO consent_preferences (user_id, category, enabled) SELECT test.id(unnest(scores)), 'benchmarks', true;
    SELECT refresh_benchmark_aggregates();
$$;
\set medians 'ARRAY(SELECT median_irs_score FROM benchmark_stage_aggregates UNION ALL SELECT median_irs_score FROM benchmark_industry_aggregates)'

CALL public.join_with('{20,22,24,26,98}');
SELECT test.equal(:medians, '{NULL,NULL}');
CALL public.join_with('{21,23,25,27,28,99}');
SELECT test.equal(:medians, '{25,25}');

CALL public.join_with('{50}');
SELECT test.show_rough_rows('irs_by_group');
SELECT test.be(50);
SELECT test.equal(min(share), 0.9, 'eleven of twelve') FROM benchmark_shares() WHERE stage = 'seed' AND industry IS NULL;
SELECT test.be('anon');
SELECT test.fails('SELECT founders.benchmark_shares()', '42501');

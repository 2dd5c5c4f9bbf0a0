-- Sixty companies report their churn for six months. The session acts as their owner, who is no superuser.
\ir salaries.sql
CREATE TABLE metrics (company integer, month date, segment text, churn float8, agreed boolean, PRIMARY KEY (company, month));
INSERT INTO metrics
SELECT n, make_date(2026, month, 1), CASE WHEN n <= 40 THEN 'business' ELSE 'consumer' END, (0.004 + n / 2000.0) * 1.1 ^ month, true
FROM generate_series(1, 60) AS n, generate_series(1, 6) AS month;

CREATE FUNCTION compare(target regclass DEFAULT 'metrics', edges numeric[] DEFAULT NULL, dry_run boolean DEFAULT false) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_object_agg(state, people)
    FROM community_core.benchmark_brackets('peers', target, 'company', 'churn', 'agreed', '{segment}', dry_run => dry_run, edges => edges, period => 'month')
$$;

-- modules: none
-- slow
\ir ../companies.sql
SELECT test.equal(compare(dry_run => true), '{"included": 360}'), test.equal(to_regclass('peers'), NULL, 'the view after a dry run');
\set said `psql -qX -o /dev/null -c 'SET client_min_messages = notice' -c 'SELECT compare()' -c 'SELECT compare()' 2>&1`
SELECT test.equal(:'said', '', 'messages of the first and of a repeated call');
SELECT test.equal(count(*), 18, 'rows within 12 % of the truth')
FROM peers JOIN (SELECT month, segment, avg(churn), percentile_cont('{0.25,0.5,0.75}'::float8[]) WITHIN GROUP (ORDER BY churn) AS exact
                 FROM metrics GROUP BY month, ROLLUP (segment)) AS truth
  ON peers.month = truth.month AND peers.segment IS NOT DISTINCT FROM truth.segment
WHERE greatest(abs(average / avg - 1), abs(p25 / exact[1] - 1), abs(median / exact[2] - 1), abs(p75 / exact[3] - 1)) < 0.12
  AND num_nulls(average, p25, median, p75) = 0;
SELECT test.equal(count(DISTINCT dimensions ->> 'month'), 6, 'months with bars') FROM community_core.benchmark_histogram('peers');
SELECT test.equal(count(*), 12, 'positions') FROM community_core.benchmark_position_of('peers', '1') WHERE position = 'bottom quarter';

BEGIN;
INSERT INTO metrics SELECT company, '2026-07-01', segment, churn, company > 1 FROM metrics WHERE month = '2026-06-01';
SELECT test.equal(array_agg(contributors), '{55,55,55,55,55,55,55}', 'one refusal counts in all months') FROM peers WHERE segment IS NULL;
COMMIT;
SELECT test.equal(compare(), '{"included": 413, "no consent": 7}'), test.equal(count(*), 0, 'warnings') FROM warnings;
SELECT test.equal(count(*), 0, 'stored brackets of the company that refused') FROM peers_people WHERE subject = 1;
SELECT test.fails($$SELECT community_core.set_option('peers', 'brackets', NULL)$$, '55000', 'has a period');
SELECT test.fails($$SELECT compare(edges => '{0.01,0.02,0.03}', dry_run => true)$$, '22023', 'split');

-- A view is a target too, if it has one row for each company and month.
CREATE VIEW reported WITH (security_invoker) AS TABLE metrics;
SELECT test.equal(compare('reported'), '{"included": 413, "no consent": 7}');
UPDATE metrics SET agreed = true WHERE company = 1;
SELECT test.equal(min(contributors), 60, 'after a new consent') FROM peers WHERE segment IS NULL;
CREATE VIEW doubled WITH (security_invoker) AS TABLE metrics UNION ALL TABLE metrics;
SELECT test.fails($$SELECT compare('doubled')$$, '22023', 'several rows');

ALTER TABLE metrics DROP CONSTRAINT metrics_pkey;
\set said `psql -qX -c 'SELECT compare()' 2>&1`
SELECT substring(:'said', 'HINT: +Run ([^\n]*)') \gexec
SELECT test.equal(compare(), '{"included": 420}', 'after the hint');

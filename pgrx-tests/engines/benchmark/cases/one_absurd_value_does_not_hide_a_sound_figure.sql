-- modules: none
-- slow
\ir ../community.sql
CALL define(maximum => NULL);
CALL form_block(1);
CALL form_block(6);
SELECT arrive(11, 1e9), community_core.refresh_benchmark('figures');
SELECT test.equal(shown(), '10 at 30'), test.equal(max(covered), 0.9), test.holds(min(true_average) > 1e7)
FROM community_core.benchmark_accuracy('figures');
UPDATE scores SET score = score + 60 WHERE id IN (1, 2, 6, 7);
SELECT community_core.refresh_benchmark('figures');
SELECT test.equal(shown(), NULL, 'an outdated figure is hidden');

\setenv SEEDS 1
\setenv RUNS 21/1
\setenv MAXIMUM 100
\set table `(echo pay,city; seq -f %g,A 10 29; echo 9999999,A) | "$TESTS/../scripts/measure-benchmark" /dev/stdin pay city 2>&1`
SELECT test.holds(:'table' ~ ' 0.0 \| +0.0\s*$', :'table');

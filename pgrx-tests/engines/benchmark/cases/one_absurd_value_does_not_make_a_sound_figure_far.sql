-- modules: none
\ir ../community.sql
CALL define(maximum => NULL);
CALL form_block(1);
CALL form_block(6);
SELECT arrive(11, 1e9), community_core.refresh_benchmark('figures');
CREATE VIEW warning AS SELECT level FROM community_core.status() WHERE check_name = 'benchmark_accuracy';
SELECT test.equal(shown(), '10 at 30'), test.equal((TABLE warning), 'ok');
SELECT test.holds(NOT bool_or(is_far) AND min(true_average) > 1e7), test.equal(max(covered), 0.9) FROM community_core.benchmark_accuracy('figures');
UPDATE scores SET score = score + 60 WHERE id IN (1, 2, 6, 7);
SELECT community_core.refresh_benchmark('figures');
SELECT test.equal((TABLE warning), 'warn', 'an outdated figure is still named');

\setenv SEEDS 1
\setenv RUNS 9/1
\setenv MAXIMUM 100
\set table `printf 'pay,city\n10,A\n11,A\n12,A\n13,A\n14,A\n9999999,A\n' | "$TESTS/../scripts/measure-benchmark" /dev/stdin pay city 2>&1`
SELECT test.holds(:'table' ~ ' 0.0 \| +0.0\s*$', :'table');

-- modules: none
-- All six people of one group have the same score. The option "unanimous" is set to 'show', unset,
-- and set again before the benchmark is redefined.
\ir ../clock.sql
\ir ../community.sql
SELECT arrive(n, 10 * n, 'mixed'), arrive(10 + n, 70), arrive(20 + n, n, 'more') FROM generate_series(1, 6) AS n;
CALL refresh();
SELECT test.equal(shown(), NULL);
SELECT community_core.set_option('figures', 'unanimous', 'show');
CALL refresh();
SELECT test.equal(shown(), '6 at 70', 'the failed deal is repeated');
SELECT community_core.set_option('figures', 'unanimous', NULL);
BEGIN;
SELECT test.show_rough_rows('figures');
SELECT test.equal(shown(), NULL), test.equal(shown(NULL), '12 at 19', 'the block has left the total, too');
ROLLBACK;
SELECT test.equal(reason, 'people rest') FROM community_core.benchmark_coverage('figures') WHERE dimensions ->> 'stage' = 'seed';

SELECT community_core.set_option('figures', 'unanimous', 'show'), community_core.set_option('figures', 'min_coverage', '0.5');
CALL truncate_all();
CALL define('{industry,stage}', maximum => NULL);
SELECT test.equal(array_agg(value ORDER BY name), '{0.5,on,show}', 'a new view keeps the options') FROM community_core.options('figures') WHERE is_set;
SELECT arrive(n, 70), arrive(10 + n, CASE n WHEN 1 THEN 9000 ELSE n END, 'skewed') FROM generate_series(1, 5) AS n;
CALL refresh();
SELECT test.equal(shown(), '5 at 70'), test.equal(shown('skewed'), NULL, 'the rule on dominance stays');
SELECT test.fails($$SELECT community_core.set_option('figures', 'min_coverage', '50')$$, '22023');
SELECT test.fails($$SELECT community_core.set_option('figures_source', 'unanimous', 'show')$$, '22023');

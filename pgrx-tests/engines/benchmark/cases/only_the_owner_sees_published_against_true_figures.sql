-- modules: none
-- slow
\ir ../clock.sql
\ir ../community.sql
CALL form_block(1);
CREATE VIEW warning AS SELECT level, detail, hint FROM community_core.status() WHERE check_name = 'benchmark_accuracy';
SELECT test.equal((SELECT level FROM warning), 'ok');
UPDATE scores SET score = score + 60 WHERE id <= 3;
SELECT arrive(6, 60);
CALL refresh();
SELECT test.holds(bool_and(published_average IS NULL AND true_average = 65), 'a hidden row') FROM community_core.benchmark_accuracy('figures');
SELECT test.show_rough_rows('figures');
SELECT test.equal(array_agg(concat_ws(' ', people, covered, published_average, true_average, published_median, true_median)),
                  '{6 0.83 30 65 65,6 0.83 30 65 65}')
FROM unnest('{true,false}'::boolean[]) AS is_full, community_core.benchmark_accuracy('figures', is_full) WHERE dimensions = '{}';
SELECT test.holds((SELECT level = 'ok' AND detail !~ '\d' FROM warning));

CALL define('{stage,industry}');
SELECT arrive(n, n, 'stage ' || n % 3, 'industry ' || n % 7) FROM generate_series(10, 50) AS n;
CALL refresh();
SELECT test.equal(ARRAY(SELECT community_core.benchmark_accuracy('figures', false)::text),
                  ARRAY(SELECT community_core.benchmark_accuracy('figures')::text), 'with labels of one dimension');

GRANT EXECUTE ON FUNCTION community_core.benchmark_accuracy TO authenticated;
SET ROLE authenticated;
SELECT test.fails($$SELECT community_core.benchmark_accuracy('figures')$$, '42501', 'must be owner');

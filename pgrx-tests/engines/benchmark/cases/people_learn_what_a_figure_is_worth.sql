-- modules: none
-- A group of ten published people gains newcomers who are not published, until its share is below
-- min_coverage. Then groups are set up that benchmark_coverage must explain with different reasons.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
CREATE VIEW shares AS SELECT share FROM community_core.benchmark_shares('figures') WHERE dimensions ->> 'stage' = 'seed';
CREATE FUNCTION reason(stage text, industry text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT reason FROM community_core.benchmark_coverage('figures') WHERE dimensions = jsonb_strip_nulls(jsonb_build_object('stage', stage, 'industry', industry))
$$;
CALL form_block(1);
CALL form_block(6);
SELECT arrive(n, 90) FROM generate_series(11, 14) AS n;
SELECT arrive(100 + n, n, 'idea') FROM generate_series(1, 30) AS n;
CALL refresh();
SELECT test.equal((TABLE shares), 0.7, 'ten of fourteen');
SELECT arrive(n, 90) FROM generate_series(15, 19) AS n;
CALL refresh();
SELECT test.equal((TABLE shares), 0.5, 'ten of nineteen');
SELECT community_core.set_option('figures', 'min_coverage', '0.6');
SELECT test.equal(shown(), NULL), test.equal(reason('seed'), 'below min_coverage'), test.equal(shown('idea'), '30 at 16');

-- A role of the application's own needs nothing but SELECT.
BEGIN;
CREATE ROLE case_dashboard;
GRANT USAGE ON SCHEMA test, community_core TO case_dashboard;
GRANT SELECT ON figures, shares TO case_dashboard;
SET ROLE case_dashboard;
SELECT count(*) AS groups FROM figures \gset
SELECT test.fails($$SELECT community_core.benchmark_position('figures')$$, '42501', 'function benchmark_position');
ROLLBACK;
SELECT test.equal(:groups, 2, 'groups that the role reads');

CALL truncate_all();
CALL define('{stage,industry}', maximum => NULL);
SELECT arrive(n, 70, 'equal', 'a'), arrive(10 + n, CASE n WHEN 1 THEN 9000 ELSE n END, 'skewed', 'b'), arrive(20 + n, 10 * n, 'wide', 'c' || n),
       arrive(30 + n, 10 * n, 'full', 'd') FROM generate_series(1, 5) AS n;
SELECT arrive(40, 50, 'small', 'e');
CALL refresh();
SELECT test.equal(reason('equal'), 'equal values'), test.equal(reason('skewed'), 'a value dominates'), test.equal(reason('small'), 'too few people');
SELECT arrive(50 + n, 10 * n, 'full', 'c1') FROM generate_series(1, 4) AS n;
CALL refresh();
SELECT test.equal(reason(NULL, 'c1'), 'people are in wider groups');

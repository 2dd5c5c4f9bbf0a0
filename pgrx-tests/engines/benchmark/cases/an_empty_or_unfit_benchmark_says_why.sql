-- modules: none
-- slow
\ir ../staff.sql
SELECT test.fails($$CALL define('staff')$$, '42703', 'needs the columns user_id, category and enabled');
SELECT test.fails($$SELECT community_core.create_benchmark('figures', 'staff', consent => 'consents')$$, '42601', '"source" must be a query');
SELECT test.fails($$SELECT community_core.create_benchmark('figures', 'SELECT id, pay AS value FROM staff', '{team}', consent => 'consents')$$,
                  '42703', 'returns the columns \(id, value\), and lacks subject, observed_at, team');
CREATE VIEW accuracy AS SELECT detail FROM community_core.status() WHERE check_name = 'benchmark_accuracy';
DELETE FROM consents;
CALL define('consents');
SELECT test.holds(min(detail) ~ 'no row of public.consents gives a consent in the category "benchmarks"') FROM warning;
SELECT test.holds(min(detail) ~ 'publishes nothing.*consent') FROM accuracy;
INSERT INTO consents VALUES (1);
CALL refresh();
SELECT test.equal(count(*), 0) FROM warning;
SELECT test.holds(min(detail) ~ 'publishes nothing.*benchmark_coverage') FROM accuracy;
INSERT INTO consents SELECT id FROM staff;
CALL refresh();
SELECT test.holds(min(detail) ~ 'margin of error is within max_error') FROM accuracy;

-- The consent view of benchmark_table() takes no rows, so the hint refers to the caller's own column.
CREATE TABLE guests AS SELECT n AS id, 20 + n AS age, false AS shares FROM generate_series(1, 20) AS n;
ALTER TABLE guests ADD PRIMARY KEY (id);
SELECT community_core.benchmark_table('ages', 'guests', 'id', 'age', 'shares', minimum => 0, maximum => 100);
SELECT test.holds(min(hint) ~ 'column that you passed as the argument consent')
FROM community_core.status() WHERE object = 'public.ages' AND detail ~ 'gives a consent';

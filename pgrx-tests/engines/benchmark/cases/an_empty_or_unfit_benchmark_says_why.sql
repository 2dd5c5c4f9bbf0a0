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

-- modules: none
-- slow
\ir ../arrivals.sql
\ir ../skewed.sql
CALL define(4);
SELECT test.show_rough_rows('figures');
CALL simulate(600, 1, 1, '30 days');
SELECT test.holds(visible >= 85 AND of_one_dimension >= 85 AND of_twenty = 100 AND error <= 21 AND of_total <= 2, 'at once: ' || score) FROM score;
CALL simulate(600, 36, 1, '10 days');
SELECT test.holds(visible >= 65 AND of_one_dimension >= 70 AND of_twenty >= 97 AND error <= 27 AND of_total <= 4, 'over a year: ' || score) FROM score;

-- modules: none
-- slow
\ir ../years.sql
CALL three_years(200);
SELECT test.holds(avg(stages) / 4 >= 0.95 AND avg(industries) / 5 >= 0.95, format('%s stages, %s industries', avg(stages), avg(industries))) FROM seen;
SELECT test.holds(avg(of_stages) / 200 >= 0.6 AND avg(of_industries) / 200 >= 0.6, format('%s and %s people', avg(of_stages), avg(of_industries))) FROM seen;

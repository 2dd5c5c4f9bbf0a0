-- modules: none
-- slow
\ir ../years.sql
CALL three_years(100);
SELECT test.holds(avg(stages) / 4 >= 0.95 AND avg(industries) / 5 >= 0.95, format('%s stages, %s industries', avg(stages), avg(industries))) FROM seen;

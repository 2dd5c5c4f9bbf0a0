-- modules: none
-- Random groups have amounts of very different sizes and of either sign. Then values outgrow given edges.
\ir ../brackets.sql
SET jit = off;
SELECT setseed(0.4);
TRUNCATE users;
INSERT INTO users SELECT n, (-1) ^ city * 1.3 ^ city * (0.5 + random()), city, true
FROM generate_series(0, 599) AS n, div(n, 10) AS city;
SELECT brackets(edges => NULL);
CREATE VIEW compared AS
SELECT city::integer, average, truth FROM (SELECT city, avg(salary) AS truth FROM users GROUP BY city) AS recount LEFT JOIN ranges USING (city);
SELECT test.holds(bool_and(abs(average - truth) <= 0.1 * abs(truth)), 'each shown average is right'),
       test.holds(bool_and(average IS NOT NULL) FILTER (WHERE city > 12), 'larger amounts are shown'),
       test.holds(bool_and(average IS NULL) FILTER (WHERE city < 3), 'amounts near 0 are hidden') FROM compared;

DROP VIEW compared, ranges;
TRUNCATE users;
INSERT INTO users SELECT n, 40000 + 3000 * n, 'city ' || n % 2, true FROM generate_series(1, 20) AS n;
SELECT brackets();
UPDATE users SET salary = 200000 WHERE id = 20;
SELECT test.equal(array_agg(city) FILTER (WHERE average IS NOT NULL), '{city 1}', 'averages without a value beyond the edges'),
       test.equal(count(median), 3, 'medians') FROM ranges;
UPDATE users SET salary = 200000 WHERE id = 18;
SELECT brackets('{40000,55000,70000,85000,100000,150000,220000}');
SELECT test.equal(count(average), 3, 'with further edges') FROM ranges;

-- The option divides a range into ninths, and gives each person a position.
DROP VIEW ranges;
BEGIN;
SELECT publish('salary / 2000', dimensions => '{city}', maximum => 100);
SELECT community_core.set_option('pay', 'brackets', 'on');
COMMIT;
SELECT test.holds(abs(min(average) - (SELECT avg(least(salary / 2000 * 9 / 100, 8) + 0.5) * 100 / 9 FROM users)) <= 0.5) FROM pay WHERE city IS NULL;
SELECT test.equal(count(*) FILTER (WHERE position ~ 'bottom|lower'), 2, 'positions') FROM community_core.benchmark_position_of('pay', '1');
UPDATE users SET salary = 900000 WHERE id IN (18, 20);
SELECT test.equal(reason, 'values are beyond the edges') FROM community_core.benchmark_coverage('pay') WHERE dimensions ->> 'city' = 'city 0';
SELECT test.equal(count(*), 0, 'rows of that city') FROM pay WHERE city = 'city 0';

-- modules: none
-- Five newcomers arrive in each of two towns. While a refresh publishes them, one corrects a salary,
-- and one in the other town withdraws.
\ir ../../../support/race.sql
\ir ../salaries.sql
SELECT publish(dimensions => '{city}');
INSERT INTO users SELECT n, 1000 * n, 'town ' || n % 2, true FROM generate_series(61, 70) AS n;
RESET ROLE;
CALL test.race('UPDATE users SET salary = 75000, shares = id = 61 WHERE id IN (61, 62)', $$SELECT community_core.refresh_benchmark('pay')$$);
SELECT test.equal(array_agg(city), '{town 1}') FROM pay WHERE city ~ 'town';
SELECT community_core.refresh_benchmark('pay');
SELECT test.equal((SELECT value FROM pay_people WHERE subject = 61 AND block IS NOT NULL), 75000, 'the corrected salary');

-- modules: none
-- One of 30 salaries in a city is published with an extra zero, and then corrected. The total of
-- 600 people and the city's average are both within their tolerances.
\ir ../clock.sql
\ir ../salaries.sql
INSERT INTO users SELECT n, 40000 + 1000 * (n % 60), 'city 0', true FROM generate_series(61, 600) AS n;
UPDATE users SET salary = 470000 WHERE id = 7;
SELECT publish(dimensions => '{city}');

UPDATE users SET salary = 170000 WHERE id = 7;
UPDATE users SET salary = 4800 WHERE id = 8;
CALL refresh('1 day', 'pay');
SELECT test.equal(count(*), 0, 'warnings of a change that is not threefold, or moves little') FROM warnings;

UPDATE users SET salary = 47000 WHERE id = 7;
CALL refresh('1 day', 'pay');
SELECT detail, hint, substring(hint, 'SELECT subject[^;]*') AS search FROM warnings \gset
SELECT test.holds(:'detail' ~ 'old value of one person' AND :'detail' || :'hint' !~ '000|city', :'hint');
:hint;
SELECT test.equal(ARRAY(:search), '{7}', 'the person whom the hint finds');

BEGIN;
SELECT community_core.set_option('pay', 'max_error', '0.3');
SELECT test.equal(count(*), 0, 'warnings once the error is accepted') FROM warnings;
ROLLBACK;

UPDATE users SET salary = NULL WHERE id = 7;
CALL refresh(benchmark => 'pay');
UPDATE users SET salary = 47000 WHERE id = 7;
CALL refresh(benchmark => 'pay');
SELECT test.equal(count(*), 0, 'warnings after the remedy') FROM warnings;
CALL refresh('31 days', 'pay');
SELECT test.equal(min(average), 70000, 'the true average') FROM pay WHERE city = 'city 1';

-- modules: none
\ir ../clock.sql
\ir ../salaries.sql
CREATE FUNCTION reports(cause text) RETURNS void LANGUAGE sql AS $$
    SELECT test.holds(coalesce(min(hint), 'nothing') ~ cause, cause),
           test.holds(concat(min(detail || hint)) !~ '\d|city', 'no value, number or group') FROM warnings
$$;

BEGIN;
SELECT publish(maximum => 1e7), reports('rounding is too coarse');
SELECT publish(maximum => 1e5);
CALL refresh('31 days', 'pay');
SELECT reports('nothing'), test.equal(count(*), 1) FROM pay;
ROLLBACK;

BEGIN;
DELETE FROM users WHERE id > 48;
UPDATE users SET city = 'city ' || id WHERE id > 36;
SELECT publish(dimensions => '{city}'), reports('people are left out');
SELECT community_core.set_option('pay', 'min_coverage', '0.9');
SELECT reports('nothing');
ROLLBACK;

BEGIN;
SELECT publish();
UPDATE users SET salary = 120000 WHERE id <= 4;
CALL refresh(benchmark => 'pay');
SELECT reports('values are outdated');
UPDATE users SET salary = salary + 20000;
CALL refresh(benchmark => 'pay');
SELECT reports('nothing');
ROLLBACK;

BEGIN;
SELECT publish(maximum => 100), reports('outside the range');
SELECT test.holds(min(detail) ~ 'total is missing') FROM warnings;
SELECT publish(maximum => 1e5), reports('nothing');
ROLLBACK;

-- Two absurd values are ignored, and so are values that no float8 can hold.
BEGIN;
ALTER TABLE users ALTER salary TYPE numeric;
INSERT INTO users SELECT 60 + n, salary, NULL, true FROM unnest('{1e9,-1e8,1e400,NaN}'::numeric[]) WITH ORDINALITY AS absurd (salary, n);
SELECT test.equal(publish(maximum => 1e5) -> 'outside the range', '4'), reports('nothing');
SELECT test.equal(max(people), 62) FROM community_core.benchmark_accuracy('pay');
ROLLBACK;

-- status() reads only the rounded values of a large benchmark, which conceal coarse rounding.
BEGIN;
INSERT INTO users SELECT n, 40000 + 1000 * (n % 60), NULL, true FROM generate_series(61, 20001) AS n;
SELECT publish('CASE WHEN id <= 60 THEN salary ELSE salary + 15000 END', maximum => 1e7), reports('rounding is too coarse');
SELECT community_core.refresh_benchmark('pay', full => true), reports('rounding is too coarse');
-- A refresh that finds the total within max_error removes its verdict.
SELECT community_core.set_option('pay', 'max_error', '0.5'), community_core.refresh_benchmark('pay', full => true);
SELECT community_core.set_option('pay', 'max_error', NULL);
SELECT test.equal(count(*), 0, 'wrong totals') FROM warnings WHERE hint ~ 'too coarse';
ROLLBACK;

SELECT publish(maximum => 1e5);
INSERT INTO users SELECT n, 137000, NULL, true FROM generate_series(61, 67) AS n;
CALL community_core.maintain();
SELECT reports('outside the range');
SELECT hint FROM warnings \gexec
\set said `psql -qX -o /dev/null -c "SELECT community_core.refresh_benchmark('pay', full => true)" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*outside the range.*widen' AND :'said' !~ '\d', :'said');
SELECT community_core.set_option('pay', 'max_error', '0.2');
SELECT reports('nothing');
SELECT test.fails(format($$SELECT community_core.set_option('pay', 'max_error', %L)$$, bad), '22023') FROM unnest('{0,-1,NaN,inf,5 %}'::text[]) AS bad;
SELECT community_core.set_option('pay', 'max_error', NULL);
SELECT reports('outside the range');
SELECT community_core.drop_benchmark('pay');
RESET ROLE;
SELECT test.equal(count(*), 0) FROM community_state.daily_check WHERE name = 'benchmark_totals';

-- modules: none
-- slow
-- One absurd salary keeps the 30 people of a city out of a benchmark. The salary is corrected, and
-- benchmark_table is called again, with and without dry_run.
\ir ../salaries.sql
UPDATE users SET salary = 1e9 WHERE id = 1;
SELECT test.equal(publish(dimensions => '{city}'), '{"included": 30, "equal or dominant values": 30}');
UPDATE users SET salary = 41000 WHERE id = 1;
\set try 'SELECT publish(dimensions => ''{city}'', dry_run => true)'
\set said `psql -qX -o /dev/null -c :'try' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: .*equal or dominant.*drop_benchmark.*forget_rules', :'said');
SELECT test.equal(publish(dimensions => '{city}'), '{"included": 30, "equal or dominant values": 30}');

BEGIN;
INSERT INTO users SELECT n, 1000 * n, 'city 1', true FROM generate_series(61, 64) AS n;
SELECT test.equal(publish(dimensions => '{city}'), '{"included": 64}', 'k people have joined or changed');
ROLLBACK;

SELECT community_core.drop_benchmark('pay'), community_core.forget_rules('users');
SELECT test.equal(publish(dimensions => '{city}'), '{"included": 60}');
\set said `psql -qX -o /dev/null -c :'try' 2>&1`
SELECT test.equal(:'said', '', 'the hint ends the warning');

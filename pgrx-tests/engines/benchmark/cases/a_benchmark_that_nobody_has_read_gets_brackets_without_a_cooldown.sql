-- modules: none
-- slow
-- A migration creates a benchmark of sixty users, and sets its option brackets.
\ir ../salaries.sql
CREATE FUNCTION shown_in_brackets() RETURNS bigint LANGUAGE sql AS $$
    SELECT community_core.set_option(to_regclass('pay'), 'brackets', '{40000,55000,70000,85000,100000}');
    SELECT coalesce(max(contributors), 0) FROM community_core.benchmark('pay') $$;

BEGIN;
SELECT publish(dimensions => '{city}');
SELECT publish();
SELECT test.equal(shown_in_brackets(), 60, 'in the transaction of the create call');
COMMIT;
SELECT test.equal(contributors, 60) FROM pay;
SELECT test.equal(count(*), 0, 'warnings') FROM warnings;
SELECT community_core.drop_benchmark('pay');

BEGIN;
SELECT publish();
SAVEPOINT before_reading;
TABLE pay;
ROLLBACK TO before_reading;
SELECT publish();
SELECT test.equal(shown_in_brackets(), 0, 'after a read');
ROLLBACK;

BEGIN;
SELECT publish();
SELECT FROM community_core.benchmark_accuracy('pay');
SELECT test.equal(shown_in_brackets(), 0, 'after a comparison with the true values');
ROLLBACK;

SELECT publish();
BEGIN;
SELECT publish();
SELECT test.equal(shown_in_brackets(), 0, 'after a commit and a repeated call');
ROLLBACK;

CREATE VIEW salaries WITH (security_invoker) AS TABLE users;
\set said `psql -qXAt -c "SELECT community_core.create_bracket_view('b', 'salaries', 'id', 'salary', 'shares', '{0,50000,100000}')" 2>&1 || true`
SELECT test.holds(:'said' ~ 'HINT.*benchmark_brackets', :'said');

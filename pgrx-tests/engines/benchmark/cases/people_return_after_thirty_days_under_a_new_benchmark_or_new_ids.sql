-- modules: none
-- Each step would let a reader subtract two statistics of nearly the same people.
\ir ../clock.sql
\ir ../salaries.sql
ALTER TABLE users ADD rent integer;
UPDATE users SET rent = 500 + 7 * id;
CREATE FUNCTION shown() RETURNS bigint LANGUAGE sql AS $$ SELECT coalesce(max(contributors), 0) FROM community_core.benchmark('pay') $$;
SELECT publish();

SELECT community_core.drop_benchmark('pay');
SELECT test.equal(publish(), '{"in cooldown": 60}', 'after drop_benchmark');
CALL refresh('29 days', 'pay');
SELECT test.equal(shown(), 0, 'on day 29');
CALL refresh('2 days', 'pay');
SELECT test.equal(shown(), 60, 'on day 31');

SELECT community_core.drop_benchmark('pay');
SELECT test.equal(publish('rent'), '{"included": 60}', 'another column');
SELECT test.equal(jsonb_object_agg(state, people), '{"in cooldown": 60}', 'another name')
FROM community_core.benchmark_table('wages', 'users', 'id', 'salary * 12', 'shares');
SELECT community_core.forget_rules('users'), community_core.refresh_benchmark('wages');
SELECT test.equal(max(contributors), 60, 'after forget_rules') FROM wages;

UPDATE users SET id = id + 1000;
CALL refresh('0', 'pay');
SELECT test.equal(shown(), 0, 'with other ids');
CALL refresh('31 days', 'pay');
SELECT test.equal(shown(), 60, 'a month after other ids');

-- modules: none
-- slow
-- The record of who was published is dropped without drop_benchmark: with its schema, by name, and with the consent table.
\ir ../salaries.sql
SET client_min_messages = error;
CREATE SCHEMA side;
SELECT community_core.benchmark_table('side.pay', 'users', 'id', 'salary', 'shares');
DROP SCHEMA side CASCADE;
CREATE SCHEMA side;
SET search_path = public, side;
UPDATE users SET shares = false WHERE id = 1;
SELECT test.equal(publish(), '{"in cooldown": 59, "no consent": 1}', 'after DROP SCHEMA');
SELECT community_core.forget_rules('users');
SELECT test.equal(publish(), '{"included": 59, "no consent": 1}', 'after forget_rules');

DROP VIEW pay, pay_source, pay_consents \; DROP TABLE pay_benchmark, pay_people, pay_blocks, pay_groups, pay_memory, pay_queue, pay_withdrawn \;
SELECT test.equal(publish(), '{"in cooldown": 59, "no consent": 1}', 'after DROP TABLE');
SELECT community_core.drop_benchmark('pay'), community_core.forget_rules('users');

CREATE FUNCTION define() RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    CREATE TABLE answers AS SELECT id AS user_id, 'benchmarks' AS category, shares AS enabled FROM users;
    PERFORM community_core.create_benchmark('pay', 'SELECT id AS subject, salary AS value, now() AS observed_at FROM users', consent => 'answers');
    PERFORM community_core.refresh_benchmark('pay');
    RETURN (SELECT count(*) FROM community_core.benchmark('pay'));
END $$;
SELECT test.equal(define(), 1, 'rows with a consent table');
DROP TABLE answers CASCADE;
SELECT test.equal(define(), 0, 'rows after the consent table was dropped');
SELECT community_core.forget_rules('users'), community_core.refresh_benchmark('pay');
SELECT test.equal(count(*), 1, 'rows after forget_rules') FROM pay;

-- A reset of the whole application leaves nothing to compare.
CREATE TABLE copy AS TABLE users;
DROP TABLE users, answers CASCADE;
CREATE TABLE users AS TABLE copy;
SELECT test.equal(define(), 1, 'rows after the values were dropped too');

-- An administrator first locks a tenant out of its schema, and then drops that.
CREATE TABLE staff (id integer PRIMARY KEY, bonus integer, shares boolean);
SELECT community_core.benchmark_table('side.bonus', 'staff', 'id', 'bonus', 'shares');
RESET ROLE;
REVOKE ALL ON SCHEMA side FROM salaries_owner;
DROP SCHEMA side CASCADE;
SELECT test.equal(to_regnamespace('side'), NULL, 'the schema of a tenant without access');

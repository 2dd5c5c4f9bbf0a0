-- modules: none
-- slow
-- A tenth of 3,000 salaries are outdated, and some are outside the range. The tables have no statistics.
\ir ../clock.sql
\ir ../salaries.sql
SELECT publish(dimensions => '{city}', maximum => 200000);
INSERT INTO users SELECT n, 40000 + n * 37 % 60000, 'city ' || n % 2, true FROM generate_series(61, 3000) AS n;
CALL refresh('0', 'pay');
UPDATE users SET salary = CASE WHEN id % 100 = 0 THEN 300000 ELSE salary + 4000 END WHERE id % 10 = 0;
CALL refresh('0', 'pay');
CREATE VIEW touched AS
SELECT sum(seq_tup_read + coalesce(idx_tup_fetch, 0)) AS tuples FROM pg_stat_xact_user_tables WHERE relname IN ('users', 'pay_people', 'pay_blocks');
CREATE FUNCTION tuples_of_a_read() RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
    before numeric := (TABLE touched);
BEGIN
    PERFORM test.equal(count(*), 3, 'shown rows') FROM pay;
    RETURN (TABLE touched) - before;
END $$;
SELECT test.equal(tuples_of_a_read(), 0, 'after a refresh');
UPDATE users SET shares = false WHERE id IN (11, 12);
SELECT test.holds(tuples BETWEEN 1 AND 40, 'with two pending withdrawals: ' || tuples) FROM tuples_of_a_read() AS tuples;

-- modules: none
-- The default brackets grow with the values, so one large value widens the mean bracket of its group.
\ir ../brackets.sql
SET jit = off;
TRUNCATE users;
INSERT INTO users SELECT n, 3000 + 50 * n, 'Oslo', true FROM generate_series(1, 20) AS n;
INSERT INTO users VALUES (21, 50000000, 'Oslo', true);
SELECT brackets(edges => NULL);
SELECT test.holds(abs(min(median) - 3550) <= 355, 'the median of a bracket view') FROM ranges;

DROP VIEW ranges;
BEGIN;
SELECT community_core.benchmark_table('pay', 'users', 'id', 'salary', 'shares');
SELECT community_core.set_option('pay', 'brackets', 'on');
COMMIT;
SELECT test.holds(abs(min(median) - 3550) <= 355, 'the median of the option') FROM pay;
SELECT test.equal(min(position), 'bottom quarter', 'the position of the smallest value') FROM community_core.benchmark_position_of('pay', '1');

-- The last bracket ends near 1e18, so nothing bounds the error of a larger value.
CREATE TABLE debts AS SELECT id, salary::numeric AS amount, shares FROM users;
ALTER TABLE debts ADD PRIMARY KEY (id);
SELECT brackets(NULL, '{}', 'amount', target => 'debts');
SELECT test.equal(count(*), 1, 'rows within the default edges') FROM ranges;
UPDATE debts SET amount = 1e25 WHERE id = 21;
SELECT test.equal(count(average), 0, 'averages with one value beyond them'), test.holds(abs(min(median) - 3550) <= 355) FROM ranges;

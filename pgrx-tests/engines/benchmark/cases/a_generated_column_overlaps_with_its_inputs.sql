-- modules: none
-- A bracket view needs a generated column for an expression, but still publishes the salary.
\ir ../brackets.sql
ALTER TABLE users ADD with_bonus numeric GENERATED ALWAYS AS (salary + 100) STORED, ADD answers jsonb,
    ADD rent int GENERATED ALWAYS AS ((answers ->> 'rent')::int) STORED,
    ADD debt int GENERATED ALWAYS AS ((answers ->> 'debt')::int) STORED;
SELECT publish(), brackets(value => 'rent', name => 'rents'), brackets(value => 'debt', name => 'debts');
SELECT test.equal(count(*), 0, 'different keys of one JSON column') FROM warnings WHERE check_name = 'benchmark_overlap';
SELECT test.fails($$SELECT brackets(value => 'with_bonus')$$, '42710', 'same column as public.pay');

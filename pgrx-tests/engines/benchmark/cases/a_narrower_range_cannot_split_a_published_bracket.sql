-- modules: none
-- With edges of the owner, the range does not decide the brackets. But it decides who vanishes from them.
\ir ../salaries.sql
SET client_min_messages = error;
CREATE FUNCTION within(minimum float8, maximum float8) RETURNS bigint LANGUAGE sql AS $$
    SELECT people FROM community_core.benchmark_brackets('pay', 'users', 'id', 'salary', 'shares', minimum => minimum, maximum => maximum,
                                                         edges => '{30500,50500,70500,90500,110500}') WHERE state = 'included'
$$;
SELECT test.equal(within(40000, 95000), 55, 'the first range may end within a bracket');
SELECT test.equal(within(40000, 95000), 55, 'the same range');
SELECT test.equal(people, 60, 'the owner also counts the people outside the range') FROM community_core.benchmark_coverage('pay');
SELECT test.fails('SELECT within(40000, 94000)', '22023', 'split'), test.fails('SELECT within(42000, 95000)', '22023', 'split');
SELECT test.equal(within(40000, 90500), 50, 'a range that ends on an edge');
SELECT test.equal(within(0, 105000), 60, 'a wider range');

-- modules: none
-- slow
-- Each column has the values 0 and 1 to 2 for thirty people each.
\ir ../salaries.sql
SET client_min_messages = error;
CREATE DOMAIN tenths AS numeric(5, 1);
CREATE TABLE amounts (id integer PRIMARY KEY, agreed boolean, plain numeric, cents numeric(5, 2), single real, whole numeric(5, 0), tenth tenths);
INSERT INTO amounts SELECT n, true, v, v, v, v, v FROM generate_series(1, 60) AS n, LATERAL (SELECT (n > 30)::integer * n / 30.0) AS value (v);
CREATE FUNCTION bounds(value text) RETURNS numeric[] LANGUAGE sql AS $$
    SELECT community_core.benchmark_brackets('of_' || value, 'amounts', 'id', value, 'agreed');
    SELECT ARRAY(SELECT round(upper_bound, 7) FROM community_core.benchmark_histogram('of_' || value));
$$;
SELECT test.equal(bounds(value), '{0.0000009,1.4125375,1.7782794,NULL}', value) FROM unnest('{plain,cents,single}'::text[]) AS value;
SELECT test.equal(bounds(value), '{}', value) FROM unnest('{whole,tenth}'::text[]) AS value;
SELECT test.equal(p25, 0, 'a quartile of zeros') FROM of_plain;
SELECT test.equal(array_agg(object ORDER BY object), '{public.of_tenth,public.of_whole}') FROM warnings WHERE detail ~ 'too wide' AND hint ~ 'benchmark_table';

-- Neither another type, nor a dropped view, nor a dump gives a published benchmark other edges.
BEGIN;
DROP VIEW of_whole, of_whole_source, of_plain;
ALTER TABLE amounts ALTER whole TYPE float8;
SELECT test.equal(bounds('whole'), '{}'), test.equal(cardinality(bounds('plain')), 4, 'bars after a repair');
COMMIT;
RESET ROLE;
\! dump=$(pg_dump -n public) && psql -qX -c 'SET client_min_messages = error' -c 'DROP SCHEMA public CASCADE' && printf '%s\n' "$dump" | psql -qX -o /dev/null
SELECT test.equal(bounds('whole'), '{}'), test.equal(cardinality(bounds('plain')), 4, 'bars after a restore');

-- A call without edges keeps those of the owner.
SELECT community_core.benchmark_brackets('pay', 'users', 'id', 'salary', 'shares', edges => '{40000,60000,80000,100000}');
SELECT community_core.benchmark_brackets('pay', 'users', 'id', 'salary', 'shares');
SELECT test.equal(array_agg(upper_bound), '{60000,80000,NULL}') FROM community_core.benchmark_histogram('pay');
SELECT test.fails(format($$SELECT community_core.benchmark_brackets('pay', 'users', 'id', 'salary', 'shares', edges => %L)$$, edges), '22023', 'edges')
FROM unnest(ARRAY['{}', '{1,2}', '{3,2,1}', '{1,NULL,3}', '{1,2,NaN}', '{{1,2},{3,4}}', '{40000,50000,100000}']) AS edges;

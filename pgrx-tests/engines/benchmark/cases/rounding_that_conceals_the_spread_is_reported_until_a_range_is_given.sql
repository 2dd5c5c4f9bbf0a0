-- modules: none
-- slow
-- Two significant digits round birth years to 1900 or 2000, in continuous and one-off statistics.
\ir ../clock.sql
\ir ../salaries.sql
ALTER TABLE users ADD born integer GENERATED ALWAYS AS (1940 + id % 60) STORED;
\set continuous 'SELECT community_core.benchmark_table(''years'', ''users'', ''id'', ''born'', ''shares'''
\set once 'SELECT community_core.benchmark_once(''SELECT id AS subject, born AS value, shares AS consent FROM users'''
\set range ', minimum => 1920, maximum => 2020)'

\set said `psql -qX -o /dev/null -c :'continuous'')' -c :'once'')' 2>&1`
SELECT test.equal(regexp_count(:'said', 'WARNING.*standard deviation.*\nHINT.*range', 1, 'n'), 2, :'said');
SELECT test.holds(:'said' !~ '\d', 'no value'), test.holds(min(detail) ~ 'standard deviation') FROM warnings;

\set said `psql -qX -o /dev/null -c :'continuous':'range' -c :'once':'range' 2>&1`
SELECT test.equal(:'said', '', 'with a range');
CALL refresh('31 days', 'years');
SELECT test.equal(count(*), 0, 'warnings with a range') FROM warnings;
SELECT test.equal(min(median), 1970, 'median') FROM years;

-- status() otherwise reads only the rounded values of so many people.
SELECT community_core.drop_benchmark('years'), community_core.forget_rules('users');
INSERT INTO users SELECT n, 0, NULL, true FROM generate_series(61, 20001) AS n;
SELECT publish('born + 20');
SELECT test.holds(min(detail) ~ 'standard deviation', 'all years are rounded to 2000') FROM warnings;

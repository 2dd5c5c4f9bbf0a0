-- modules: none
-- Two dimensions are domains that reject the NULL of a total, and two rows have no id.
CREATE DOMAIN country AS char(2) NOT NULL;
CREATE DOMAIN grade AS integer CHECK (VALUE IS NOT NULL);
CREATE DOMAIN team AS text CHECK (VALUE <> '');
CREATE TABLE users (id integer UNIQUE, salary integer, country country, grade grade, team team, shares boolean);
INSERT INTO users SELECT CASE WHEN n <= 10 THEN n END, 1000 * n, 'NO', 3, 'red', true FROM generate_series(1, 12) AS n;

SELECT test.equal(jsonb_object_agg(state, people), '{"included": 10, "not eligible": 2}')
FROM community_core.benchmark_table('pay', 'users', 'id', 'salary', 'shares', '{country,grade,team}');
SELECT test.equal(count(DISTINCT (country, grade, team)), 8, 'groups'), test.equal(min(country), 'NO'),
       test.equal(min(pg_typeof(team)::text), 'team', 'a domain that allows NULL is retained')
FROM pay;

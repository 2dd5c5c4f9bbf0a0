-- modules: none
-- The subjects have integer ids, which may be those of companies. Of their 60 scores, 55 are equal.
\ir ../salaries.sql
UPDATE users SET salary = CASE WHEN id <= 55 THEN 45 WHEN id <= 58 THEN 90 ELSE 5 END;
SELECT community_core.benchmark_brackets('pay', 'users', 'id', 'salary', 'shares', minimum => 0, maximum => 100);
GRANT SELECT ON pay TO authenticated;
SELECT test.holds(min(position) ~ 'half', 'the equal scores') FROM community_core.benchmark_position_of('pay', '7');
SELECT test.equal(min(position), 'bottom quarter') FROM community_core.benchmark_position_of('pay', '60');
SELECT test.equal(count(*), 0, 'positions of unknown subjects')
FROM unnest('{61,9000000000}'::text[]) AS id, community_core.benchmark_position_of('pay', id);
SELECT test.fails($$SELECT community_core.benchmark_position_of('pay', 'seven')$$, '22023', 'subject');
CREATE FUNCTION own_position() RETURNS text LANGUAGE sql SECURITY DEFINER
RETURN (SELECT position FROM community_core.benchmark_position_of('public.pay', '56'));

SET ROLE service_role;
SELECT test.equal(min(position), 'top quarter') FROM community_core.benchmark_position_of('pay', '56');
SET ROLE authenticated;
SET request.jwt.claims = '{"sub": "56"}';
SELECT test.equal(own_position(), 'top quarter'), test.fails($$SELECT community_core.benchmark_position('pay')$$, '55000', 'not uuids'),
       test.fails($$SELECT community_core.benchmark_position_of('pay', '56')$$, '42501');
RESET ROLE;
GRANT EXECUTE ON FUNCTION community_core.benchmark_position_of TO authenticated;
\set said `psql -qX -c "SELECT community_core.benchmark_position('pay')" 2>&1`
SELECT substring(:'said', 'as the owner: (.*)') \gexec
SET ROLE authenticated;
SELECT test.equal(min(position), 'top quarter', 'after the hint') FROM community_core.benchmark_position('pay');
SELECT test.fails($$SELECT community_core.benchmark_position_of('pay', '56')$$, '42501', 'only the owner');

-- modules: none
-- rest_benchmarks is called on a published benchmark, as after a failover that lost commits. Five
-- more people arrive 29 days later.
\ir ../clock.sql
\ir ../community.sql
CALL form_block(1);
GRANT EXECUTE ON FUNCTION community_core.rest_benchmarks TO authenticated;
SET ROLE authenticated;
SELECT test.equal(community_core.rest_benchmarks(), 0, 'only the caller''s benchmarks rest');
RESET ROLE;
SELECT test.equal(shown(), '5 at 30');

SELECT test.equal(community_core.rest_benchmarks(), 1, 'benchmarks put into a cooldown');
SELECT test.equal(shown(), NULL, 'at once');
CALL pass('29 days');
CALL form_block(6);
SELECT test.equal(shown(), NULL, 'a lost commit may have published the newcomers, too');
SELECT test.equal(array_agg(DISTINCT reason), '{people rest}') FROM community_core.benchmark_coverage('figures');
CALL refresh('1 day');
SELECT test.equal(shown(), '10 at 30');

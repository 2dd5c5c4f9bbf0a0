-- modules: all
-- Eight clients write in each module in turn. benches/deadlocks.sh runs the same load for longer.
\ir ../mixed_load.sql
\set printed `for module in founders forum linkup spaces tenancy; do echo "CALL test.act('$module')" | pgbench -n -c 8 -t 100 -f - 2>&1; done`
SELECT test.equal(count(*), 4000, :'printed') FROM test.outcomes;
SELECT test.equal(string_agg(statement || E'\n' || detail, E'\n'), NULL, 'deadlocks')
FROM test.outcomes JOIN test.requests USING (place) WHERE state = '40P01';
SELECT test.holds(avg((state = '00000')::integer) > 0.4, module || ' accepts enough of its load')
FROM test.outcomes JOIN test.requests USING (place) GROUP BY module;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();

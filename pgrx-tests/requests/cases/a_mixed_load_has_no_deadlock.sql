-- modules: all
-- Eight clients write in each module in turn.
\ir ../mixed_load.sql
SELECT test.short_or_long(100, 6250) AS transactions \gset
\set printed `for module in founders forum linkup spaces tenancy; do echo "CALL test.act('$module')" | pgbench -n -c 8 -t :transactions -f - 2>&1; done`
SELECT test.equal(count(*), 5 * 8 * :transactions, :'printed') FROM test.outcomes;
SELECT test.equal(string_agg(statement || E'\n' || detail, E'\n'), NULL, 'deadlocks')
FROM test.outcomes JOIN test.requests USING (place) WHERE state = '40P01';
SELECT test.holds(avg((state = '00000')::integer) > 0.4, module || ' accepts enough of its load')
FROM test.outcomes JOIN test.requests USING (place) GROUP BY module;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();

-- release: 0.3.0
CREATE TEMP VIEW problems AS SELECT string_agg(object || ': ' || detail, ', ') FROM community_core.status() WHERE check_name = 'maintenance' AND level <> 'ok';
\set said `psql -qXAt -c 'CALL community_core.maintain()' 2>&1`
SELECT test.holds(:'said' ~ 'HINT: .*ALTER EXTENSION community_core UPDATE', :'said');
ALTER EXTENSION community_core UPDATE;
CALL community_core.maintain();
SELECT test.equal((TABLE problems), NULL);
SELECT test.holds(count(*) > 20 AND bool_and(tried_at IS NOT NULL AND unfinished = 0)) FROM community_state.maintenance_progress;

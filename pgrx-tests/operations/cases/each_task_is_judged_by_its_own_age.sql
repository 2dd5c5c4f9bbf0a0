-- modules: forum
CREATE VIEW late AS SELECT string_agg(object, ', ') FROM community_core.status() WHERE check_name = 'maintenance' AND level <> 'ok';
CALL community_core.maintain();
SELECT test.equal((TABLE late), NULL);
UPDATE community_state.maintenance SET finished_at = now() - interval '2 days' WHERE task LIKE '%refresh_resource_flags%';
SELECT test.equal((TABLE late), 'SELECT count(*) FROM forum.refresh_resource_flags()');
UPDATE community_state.maintenance SET finished_at = now() - interval '2 days';
SELECT test.equal((TABLE late), 'all', 'a stopped schedule is one row');

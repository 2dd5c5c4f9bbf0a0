-- modules: none
-- The last call began the policy of visits just before its time limit. At the same place, it would never finish.
SET search_path = public, community_core;
CREATE TABLE exports (id int PRIMARY KEY, made_on date DEFAULT '2020-01-01');
CREATE TABLE visits (LIKE exports INCLUDING ALL);
SELECT create_retention_policy(name, 'made_on', '30 days', 'delete') FROM unnest('{exports, visits}'::regclass[]) AS name;
CALL maintain();
UPDATE community_state.maintenance_progress SET unfinished = 1, obstacle = 'the last one left work to the next' WHERE task ~ 'visits';
INSERT INTO exports VALUES (1);
INSERT INTO visits VALUES (1);
CALL maintain();
SELECT test.equal(array_agg(table_name ORDER BY logged_at), '{public.visits,public.exports}') FROM retention_log WHERE rows > 0;

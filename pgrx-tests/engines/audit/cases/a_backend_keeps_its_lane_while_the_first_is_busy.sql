-- modules: none
-- A log has one chain per topic and three lanes. A prepared transaction holds the first lane of one
-- chain while the session inserts entries; more entries follow after it commits.
SET search_path = public, community_core;
CREATE TABLE log (id serial PRIMARY KEY, topic text);
SELECT create_audit_log('log', '{topic}'), set_option('log', 'lanes', '3');
BEGIN;
INSERT INTO log (topic) VALUES ('busy');
PREPARE TRANSACTION :'DBNAME';
SELECT $$INSERT INTO log (topic) VALUES ('busy')$$ FROM generate_series(1, 5) \gexec
COMMIT PREPARED :'DBNAME';
SELECT $$INSERT INTO log (topic) VALUES ('busy'), ('calm')$$ FROM generate_series(1, 30) \gexec
SELECT test.equal(array_agg(chain || ' ' || size ORDER BY chain), '{busy 4, calm 30, ~lane 2 of busy 32}',
                  'it returns to the first lane, and other chains never leave it') FROM log_head WHERE chain <> '~notes';
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

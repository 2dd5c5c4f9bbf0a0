-- modules: none
-- slow
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 300) n;
CREATE TABLE profiles (id uuid PRIMARY KEY);
INSERT INTO profiles SELECT id FROM auth.users;
SELECT community_core.install_module('tenancy', 'public');
CREATE VIEW test.runs AS SELECT * FROM community_state.module_run WHERE schema = 'public';
CREATE FUNCTION test.metric(name text, kind text) RETURNS numeric LANGUAGE sql AS $$
    SELECT substring(community_core.metrics() FROM format('community_core_%s[^\n]*object="public %s"} (\S+)', name, kind))::numeric $$;
SELECT test.holds(test.metric('migration_rows', 'installation') BETWEEN 300 AND 320, 'each profile got its address');
SELECT test.holds(test.metric('migration_start_seconds', 'installation') <= test.metric('migration_end_seconds', 'installation'));
SELECT community_core.install_module('tenancy', 'public'), community_core.migrate_modules();
SELECT test.equal(count(*), 1, 'a call without work leaves no record') FROM test.runs;

-- The release adds a function whose name the application has taken.
DELETE FROM community_state.module_object WHERE relation || name LIKE 'colleagues(%';
UPDATE community_state.module SET fingerprint = NULL;
SELECT community_core.migrate_modules();
SELECT test.holds(every(error ~ 'colleagues')) FROM test.runs WHERE kind = 'migration';
SELECT test.equal(test.metric('level', 'migration'), 2);
DROP FUNCTION colleagues;
SELECT hint FROM community_core.status() WHERE check_name = 'migration' \gexec
SELECT test.equal(test.metric('level', 'migration'), 0);

INSERT INTO community_state.catch_up (schema, ordinal, step, statement)
VALUES ('public', 1, 'Counts to three.', 'INSERT INTO batches VALUES ($1) RETURNING nullif(concat($1, ''i''), ''iii'')');
CALL community_core.maintain();
SELECT test.holds(every(error ~ 'batches')) FROM test.runs WHERE kind = 'catch_up';
SELECT test.equal(test.metric('level', 'catch_up'), 2);
CREATE TABLE batches (position text);
SELECT test.holds(community_core.run_maintenance_task(max(task))) FROM community_core.maintenance_tasks() AS task WHERE task ~ 'catch_up';
SELECT test.equal(test.metric('migration_end_seconds', 'catch_up'), NULL);
CALL community_core.catch_up();
SELECT test.equal(test.metric('migration_rows', 'catch_up'), 3);
SELECT test.equal(count(finished_at), 2) FROM test.runs WHERE kind = 'catch_up';

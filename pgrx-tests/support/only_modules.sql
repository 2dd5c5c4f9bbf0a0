-- Drops the stored release's modules, but for those in the psql variable `modules`. An update takes seconds for each module.
SET community_core.follow_ddl = off;
WITH dropped AS (DELETE FROM community_state.module WHERE schema <> ALL (string_to_array(:'modules' || ',auth', ',')) RETURNING schema)
SELECT format('DROP SCHEMA IF EXISTS %I, %I CASCADE', schema, schema || '_private') FROM dropped \gexec
RESET community_core.follow_ddl;

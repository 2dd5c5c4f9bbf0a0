-- The extension is created in a database whose default privileges give PUBLIC usage of every new
-- schema.
ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO PUBLIC;
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT test.holds(NOT has_schema_privilege('public', 'community_state', 'USAGE'));

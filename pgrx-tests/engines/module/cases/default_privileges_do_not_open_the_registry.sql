ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO PUBLIC;
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT test.holds(NOT has_schema_privilege('public', 'community_state', 'USAGE'));

-- release: 0.10.0
-- Before the update, a DBA revokes the undo from most roles, and one search function from anon.
REVOKE EXECUTE ON FUNCTION community_core.undo_changes, community_core.search_excerpt FROM PUBLIC, anon;
ALTER EXTENSION community_core UPDATE;
CREATE FUNCTION pg_temp.callers(routine regproc) RETURNS text[] LANGUAGE sql
RETURN ARRAY(SELECT role FROM unnest('{public,anon,authenticated,pg_database_owner}'::text[]) AS role WHERE has_function_privilege(role, routine, 'EXECUTE'));
SELECT test.equal(pg_temp.callers('community_core.revert_changes'), '{authenticated,pg_database_owner}');
SELECT test.equal(pg_temp.callers('community_core.search_excerpt'), '{authenticated,pg_database_owner}');
SELECT test.equal(pg_temp.callers('community_core.search_query'), '{public,anon,authenticated,pg_database_owner}');
\set revoked `pg_dump --schema-only | grep -cE '^REVOKE .* community_core.(revert_changes|search_excerpt)\('`
SELECT test.equal(:revoked, 4, 'a dump carries the revocations');

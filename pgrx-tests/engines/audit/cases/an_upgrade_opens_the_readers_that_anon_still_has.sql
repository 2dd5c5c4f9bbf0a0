-- release: 0.5.0
-- slow
REVOKE EXECUTE ON FUNCTION community_core.undo_transaction FROM anon;
GRANT EXECUTE ON FUNCTION community_core.audit_history TO pg_monitor;
GRANT USAGE ON SCHEMA community_core TO pg_monitor;
ALTER EXTENSION community_core UPDATE;
SELECT test.holds(has_schema_privilege('public', 'community_core', 'USAGE'));
SELECT test.equal(has_function_privilege('public', ('community_core.' || name)::regproc, 'EXECUTE'), name NOT IN ('undo_transaction', 'audit_tables'), name)
FROM unnest('{audit_history,audit_feed,audit_row_at,audit_table_at,verify_recording,undo_transaction,restore_row,audit_tables}'::text[]) AS name;
\set dumped `pg_dump --schema-only | grep -E '^(GRANT|REVOKE) .* (SCHEMA community_core |community_core.(audit_history|undo_transaction))' | sed 's/(.*)//' | LC_ALL=C sort`
SELECT test.equal(:'dumped'::text, $$GRANT ALL ON FUNCTION community_core.audit_history TO pg_monitor;
GRANT USAGE ON SCHEMA community_core TO pg_monitor;
REVOKE ALL ON FUNCTION community_core.undo_transaction FROM PUBLIC;
REVOKE ALL ON FUNCTION community_core.undo_transaction FROM anon;$$);

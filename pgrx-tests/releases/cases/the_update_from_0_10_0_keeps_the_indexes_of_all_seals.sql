-- release: 0.10.0
-- Rebuilding an index would block the writers of its log, whether a module or the application owns it.
CREATE VIEW test.seal_indexes AS
SELECT indexrelid, pg_get_indexdef(indexrelid) AS definition FROM pg_index JOIN pg_class t ON t.oid = indrelid WHERE t.relname ~ '_seal$';
CREATE TABLE test.before AS TABLE test.seal_indexes;
ALTER EXTENSION community_core UPDATE;
SELECT test.holds(bool_or(definition ~ 'spaces.audit_logs_seal USING gin') AND bool_or(definition ~ 'club_audit.* USING gin')) FROM test.before;
SELECT test.equal(string_agg(definition, '; '), NULL, 'changed indexes')
FROM ((TABLE test.before EXCEPT TABLE test.seal_indexes) UNION ALL (TABLE test.seal_indexes EXCEPT TABLE test.before)) AS changed;
SELECT test.equal(count(*), 0, 'differences from a fresh installation') FROM community_core.verify_module();

-- Removed functions. Each raises 0A000 and names its successor; src/removed.rs explains why they exist.
-- A signature is spelled as in the last release's install script, so that the update keeps the function.
-- The reference omits a function whose comment begins with "Removed.".

CREATE FUNCTION audit_after_ddl(target regclass) RETURNS void
LANGUAGE c AS 'MODULE_PATHNAME', 'audit_after_ddl_wrapper';
COMMENT ON FUNCTION audit_after_ddl(regclass) IS 'Removed. Use seal_audit_shape.';

CREATE FUNCTION audit_before_ddl(target regclass) RETURNS void
LANGUAGE c AS 'MODULE_PATHNAME', 'audit_before_ddl_wrapper';
COMMENT ON FUNCTION audit_before_ddl(regclass) IS 'Removed. Use seal_audit_shape.';

CREATE FUNCTION run_maintenance_batch(task text) RETURNS bool
LANGUAGE c AS 'MODULE_PATHNAME', 'run_maintenance_batch_wrapper';
COMMENT ON FUNCTION run_maintenance_batch(text) IS 'Removed. Use maintain.';

CREATE FUNCTION undo_changes(target regclass, entry text DEFAULT NULL, context text DEFAULT NULL, keep_later text[] DEFAULT '{}', skip text[] DEFAULT '{}')
RETURNS TABLE (table_name text, key text, operation text, kept text[])
LANGUAGE c AS 'MODULE_PATHNAME', 'undo_changes_wrapper';
COMMENT ON FUNCTION undo_changes(regclass, text, text, text[], text[]) IS 'Removed. Use revert_changes.';

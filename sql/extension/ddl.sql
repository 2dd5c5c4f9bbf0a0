-- The event triggers that adapt counters, audit logs and other features to schema changes. They
-- also fire under session_replication_role = replica, which migration tools set to skip foreign
-- keys.

CREATE EVENT TRIGGER community_core_before_ddl ON ddl_command_start
    WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'ALTER TABLE', 'DROP TABLE', 'DROP INDEX',
                 'ALTER VIEW', 'DROP VIEW', 'ALTER MATERIALIZED VIEW', 'DROP MATERIALIZED VIEW',
                 'ALTER SCHEMA', 'DROP SCHEMA', 'DROP OWNED', 'ALTER TYPE', 'DROP TYPE', 'ALTER DOMAIN', 'DROP DOMAIN',
                 'ALTER FUNCTION', 'DROP FUNCTION', 'ALTER ROUTINE', 'DROP ROUTINE',
                 'ALTER INDEX', 'CREATE SCHEMA', 'ALTER EXTENSION')
    EXECUTE FUNCTION @extschema@.before_ddl();
CREATE EVENT TRIGGER community_core_after_ddl ON ddl_command_end
    WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'ALTER TABLE', 'DROP TABLE', 'DROP INDEX',
                 'ALTER VIEW', 'DROP VIEW', 'ALTER MATERIALIZED VIEW', 'DROP MATERIALIZED VIEW',
                 'ALTER SCHEMA', 'DROP SCHEMA', 'DROP OWNED', 'ALTER TYPE', 'DROP TYPE', 'ALTER DOMAIN', 'DROP DOMAIN',
                 'ALTER FUNCTION', 'DROP FUNCTION', 'ALTER ROUTINE', 'DROP ROUTINE',
                 'ALTER INDEX', 'CREATE SCHEMA', 'ALTER EXTENSION')
    EXECUTE FUNCTION @extschema@.after_ddl();
CREATE EVENT TRIGGER community_core_before_drop_trigger ON ddl_command_start
    WHEN TAG IN ('DROP TRIGGER') EXECUTE FUNCTION @extschema@.before_ddl();
CREATE EVENT TRIGGER community_core_after_create_view ON ddl_command_end
    WHEN TAG IN ('CREATE VIEW') EXECUTE FUNCTION @extschema@.after_ddl();
CREATE EVENT TRIGGER community_core_after_create_trigger ON ddl_command_end
    WHEN TAG IN ('CREATE TRIGGER', 'ALTER TRIGGER') EXECUTE FUNCTION @extschema@.after_ddl();
ALTER EVENT TRIGGER community_core_after_create_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_create_view ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;

COMMENT ON FUNCTION before_ddl() IS
'Event trigger function. Records which objects the features of the affected tables reference. Errors: 0A000 DETACH PARTITION CONCURRENTLY, 2BP01 the statement would break a feature.';
COMMENT ON FUNCTION after_ddl() IS
'Event trigger function. Updates the names stored in triggers, adds triggers to new partitions and corrects stored values. Error at commit: 2BP01 the transaction leaves a feature broken.';

COMMENT ON FUNCTION attachments(regclass) IS
$$Lists the features that are configured on a table (its attachments), such as rollups and audit triggers.

Tables owned by other roles are omitted. The function needs no transaction id.

Arguments:
- table: The table. NULL means all tables of the caller.

Returns: `table_name` is the table that has the triggers, and `engine` is the type of feature. `name` is the counter's
column, the log, the matches table, the policy or the benchmark. `undo` is the statement that removes the feature without
deleting rows. `problem` is NULL, or the reason why the feature cannot work.

Errors: None.

Example:
SELECT engine, name, undo, problem FROM community_core.attachments('likes');
$$;

COMMENT ON FUNCTION forget_rules(regclass) IS
$$Dismisses the `rule_lost` warning for a table that no longer needs the features it has lost.

Use it when a new table reuses the name of an unrelated one, for example. It removes no triggers. Features that the table
still has, and features that moved with a renamed table, continue to be monitored.

It also ends the 30 days in which a new benchmark of the table's columns stays empty after `drop_benchmark`. Do that only if
nobody has read the dropped benchmark.

Arguments:
- target: A table owned by the caller.

Returns: The number of lost features that were dismissed.

Errors:
- 22004: The argument is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.

Example:
DROP TABLE likes;
CREATE TABLE likes (food text);
SELECT community_core.forget_rules('likes');
$$;

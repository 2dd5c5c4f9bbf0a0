-- The event triggers by which engines follow migrations. Tools set session_replication_role to skip foreign keys, so
-- they fire under it, too.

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
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;

COMMENT ON FUNCTION before_ddl() IS
'Event trigger function. Notes the objects that the engines of the affected tables name. Errors: 0A000 DETACH PARTITION CONCURRENTLY, 2BP01 the statement breaks an engine.';
COMMENT ON FUNCTION after_ddl() IS
'Event trigger function. Gives engines the present names, equips partitions and corrects figures. Error at the commit: 2BP01 the transaction leaves an engine broken.';

COMMENT ON FUNCTION attachments(regclass) IS
$$Lists the engines that use a table.

Engines on tables of other roles are left out. It takes no transaction id.

Arguments:
- table: The table. NULL means all tables of the caller.

Returns: `table_name` has the engine's triggers. `name` is the counter's column, the log, the table of matches, the
policy or the benchmark. `undo` is the statement that removes the engine and leaves the rows. `problem` is NULL, or the
reason why the engine cannot work.

Errors: None.

Example:
SELECT engine, name, undo, problem FROM community_core.attachments('likes');
$$;

COMMENT ON FUNCTION forget_rules(regclass) IS
$$Ends the warning `rule_lost` of a table that does not need the rules of an earlier table with its name.

It detaches nothing. The rules that the table has stay remembered, and so do those that a renamed table took along.

Arguments:
- target: A table of the caller.

Returns: The number of rules that the table lacked.

Errors:
- 22004: The argument is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is no table.

Example:
DROP TABLE likes;
CREATE TABLE likes (food text);
SELECT community_core.forget_rules('likes');
$$;

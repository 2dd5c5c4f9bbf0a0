-- The constraint trigger from which engines work at the commit. An event on a table of the
-- application would forbid ALTER TABLE and TRUNCATE for the rest of the transaction, so the trigger
-- has a table of its own. The table's index locks the keys of missing parents: a transaction
-- inserts a key and deletes it at once.

CREATE UNLOGGED TABLE IF NOT EXISTS @extschema@.deferred_work (relation oid, key bigint, PRIMARY KEY (relation, key));
DO $$
DECLARE
    grantee text;
BEGIN
    -- An update runs this file again.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_trigger
                   WHERE tgrelid = '@extschema@.deferred_work'::regclass AND tgname = 'deferred_work') THEN
        CREATE CONSTRAINT TRIGGER deferred_work AFTER INSERT ON @extschema@.deferred_work
            DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION @extschema@.run_deferred_work();
        ALTER TABLE @extschema@.deferred_work ENABLE ALWAYS TRIGGER deferred_work;
    END IF;
    -- Default privileges must not open the table: a stored row would block its key, and a dump would name their roles.
    REVOKE ALL ON @extschema@.deferred_work FROM PUBLIC;
    FOR grantee IN SELECT DISTINCT a.grantee::regrole::text
                   FROM pg_catalog.pg_class c, pg_catalog.aclexplode(c.relacl) a
                   WHERE c.oid = '@extschema@.deferred_work'::regclass AND a.grantee <> c.relowner LOOP
        EXECUTE 'REVOKE ALL ON @extschema@.deferred_work FROM ' || grantee || ' CASCADE';
    END LOOP;
END
$$;

-- The spare sequence of src/pg/last_value.rs. lastval() requires SELECT on it.
CREATE UNLOGGED SEQUENCE IF NOT EXISTS @extschema@.last_value_keeper MINVALUE -9223372036854775808 START 1 CYCLE;
DO $$
DECLARE
    grantee text;
BEGIN
    -- Default privileges must not open the sequence, or a dump would name their roles.
    REVOKE ALL ON SEQUENCE @extschema@.last_value_keeper FROM PUBLIC;
    FOR grantee IN SELECT DISTINCT a.grantee::regrole::text
                   FROM pg_catalog.pg_class c, pg_catalog.aclexplode(c.relacl) a
                   WHERE c.oid = '@extschema@.last_value_keeper'::regclass AND a.grantee <> c.relowner LOOP
        EXECUTE 'REVOKE ALL ON SEQUENCE @extschema@.last_value_keeper FROM ' || grantee || ' CASCADE';
    END LOOP;
END
$$;
GRANT SELECT ON SEQUENCE @extschema@.last_value_keeper TO PUBLIC;

CREATE EVENT TRIGGER community_core_before_drop_extension ON ddl_command_start
    WHEN TAG IN ('DROP EXTENSION') EXECUTE FUNCTION @extschema@.suspend_deferred_work();
CREATE EVENT TRIGGER community_core_after_drop_extension ON ddl_command_end
    WHEN TAG IN ('DROP EXTENSION') EXECUTE FUNCTION @extschema@.resume_deferred_work();
ALTER EVENT TRIGGER community_core_before_drop_extension ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_drop_extension ENABLE ALWAYS;

COMMENT ON TABLE @extschema@.deferred_work IS
'Always empty. Its deferred trigger applies rollups, recounts after a migration and erases people at the commit. Its index locks the keys of missing parents.';
COMMENT ON SEQUENCE @extschema@.last_value_keeper IS
'Holds the value of lastval() for a session after a feature has used another sequence, such as that of an audit log.';
COMMENT ON FUNCTION run_deferred_work() IS
'Trigger function. Runs the work that waits for the commit, after all other deferred triggers.';
COMMENT ON FUNCTION suspend_deferred_work() IS
'Event trigger function. Applies waiting rollups before DROP EXTENSION, and lets the table deferred_work be dropped.';
COMMENT ON FUNCTION resume_deferred_work() IS
'Event trigger function. Has the remaining work run at the commit, after another extension was dropped.';

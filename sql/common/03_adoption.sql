-- Support for deriving a module's rows from those that an adopted table had before.

-- A backfill must not fire the application's triggers, which would set updated_at, write logs or
-- send notifications. The triggers of the extension and of constraints stay enabled. ALTER TABLE
-- locks the table until the commit, so no other session writes it while the triggers are disabled.
CREATE OR REPLACE FUNCTION @private@.pause_triggers(relation regclass, kept name[]) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    paused record;
    resume text := '';
BEGIN
    FOR paused IN
        SELECT t.tgname, t.tgenabled FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid
        WHERE t.tgrelid = relation AND NOT t.tgisinternal AND t.tgenabled IN ('O', 'A') AND t.tgname <> ALL (kept)
          AND f.pronamespace <> 'community_core'::regnamespace
    LOOP
        EXECUTE format('ALTER TABLE %s DISABLE TRIGGER %I', relation, paused.tgname);
        resume := resume || format('ALTER TABLE %s ENABLE %s TRIGGER %I;',
                                   relation, CASE paused.tgenabled WHEN 'A' THEN 'ALWAYS' END, paused.tgname);
    END LOOP;
    RETURN resume;
END;
$$;
COMMENT ON FUNCTION @private@.pause_triggers(regclass, name[]) IS
    'Internal. Disables the triggers of a table, but for those in kept. Returns the statements that enable them again. Volatile.';

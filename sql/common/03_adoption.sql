-- Support for adopted tables, which existed before the module: deriving the module's rows from
-- theirs, and waiting for the owner to confirm them.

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

-- Selects the same tables as pending_tables in src/installer/adoption/confirmation.rs. A pending
-- confirmation outlasts the removal of its part, and then counts only once the table is adopted
-- again.
CREATE OR REPLACE FUNCTION @private@.unconfirmed_tables() RETURNS text[]
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    own_schema CONSTANT text := (parse_ident($name$@schema@$name$))[1];
BEGIN
    RETURN ARRAY(
        SELECT p.relation FROM community_state.module_object p
        WHERE (p.schema, p.origin, p.kind, p.name) = (own_schema, 'before', 'confirmation', 'pending')
          AND (SELECT count(DISTINCT c.origin) = 2 FROM community_state.module_object c
               WHERE c.schema = p.schema AND c.origin IN ('before', 'module')
                 AND c.kind = 'column' AND c.relation = p.relation)
        ORDER BY p.relation);
END;
$$;
COMMENT ON FUNCTION @private@.unconfirmed_tables() IS
    'Internal. Returns the adopted tables whose rows the owner has yet to confirm. Stable.';

-- The module ignores an adopted table's own columns, such as is_active of a stopped pledge. So each
-- function that hands work to a worker, or signs a person in, calls this first.
CREATE OR REPLACE FUNCTION @private@.require_confirmed_rows() RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    tables CONSTANT text[] := @private@.unconfirmed_tables();
BEGIN
    IF tables <> '{}' THEN
        RAISE EXCEPTION 'the module in schema % hands out no work and signs nobody in until the owner confirms the rows of %',
            $name$@schema@$name$, array_to_string(tables, ', ')
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = 'Check the rows, and then set each table''s option module_access as doctor() shows.';
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.require_confirmed_rows() IS
    'Internal. Raises 55000 while the owner has yet to confirm the rows of an adopted table. Stable.';

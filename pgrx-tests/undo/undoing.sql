-- Functions for the tests of undo_transaction, undo_changes and restore_row.
SET search_path = public, community_core;
SET check_function_bodies = off;
CREATE FUNCTION last_entry() RETURNS text LANGUAGE sql AS 'SELECT max(id)::text FROM public.audit_log';
-- Returns the call that undoes the latest transaction.
CREATE FUNCTION undo() RETURNS text LANGUAGE sql AS $$
    SELECT format('SELECT * FROM community_core.undo_transaction(%L, %L)', quote_ident(table_name), id) FROM public.audit_log ORDER BY id DESC LIMIT 1
$$;
RESET check_function_bodies;
-- Returns the DETAIL of a statement's error.
CREATE FUNCTION conflicts(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    detail text;
BEGIN
    EXECUTE statement;
    RETURN 'the statement passed';
EXCEPTION WHEN object_not_in_prerequisite_state OR foreign_key_violation THEN
    GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
    RETURN detail;
END $$;

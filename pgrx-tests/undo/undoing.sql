-- Functions for the tests of undo_transaction and restore_row.
SET search_path = public, community_core;
SET check_function_bodies = off;
CREATE FUNCTION last_entry() RETURNS text LANGUAGE sql AS 'SELECT max(id)::text FROM public.audit_log';
-- Returns the call that undoes the latest transaction.
CREATE FUNCTION undo() RETURNS text LANGUAGE sql AS $$
    SELECT format('SELECT * FROM community_core.undo_transaction(%L, %L)', quote_ident(table_name), id) FROM public.audit_log ORDER BY id DESC LIMIT 1
$$;
RESET check_function_bodies;
-- Returns the call that reverts the latest transaction, with these confirmations.
CREATE FUNCTION confirmed(VARIADIC items text[]) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN format('SELECT * FROM community_core.revert_changes(%L, %L, confirm => %L)', 'public.audit_log', last_entry(), items);
END $$;

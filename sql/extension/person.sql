-- The export of a person's data, the redactor for documents, and the deletion of soft-deleted accounts.

CREATE FUNCTION export_person(person uuid DEFAULT NULL) RETURNS TABLE (table_name text, data jsonb)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' SET jit = off AS $$
    SELECT e.table_name, e.data::jsonb FROM community_core.export_person_as_text(person) e
$$;

CREATE FUNCTION redact_document(content jsonb, names text[], contacts text[] DEFAULT '{}', kind text DEFAULT 'own', mark text DEFAULT '…')
RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN redact_document_text(content::text, names, contacts, kind, mark)::jsonb;

-- Reads the account as a document, because auth.users has other columns in Supabase than here.
CREATE FUNCTION account_identifiers(account jsonb) RETURNS TABLE (kind text, value text)
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE ROWS 3 SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT 'name', account -> 'raw_user_meta_data' ->> key
    FROM unnest('{display_name,full_name,name,user_name,preferred_username,first_name,last_name,given_name,family_name}'::text[]) key
    WHERE jsonb_typeof(account -> 'raw_user_meta_data' -> key) = 'string'
    UNION ALL
    SELECT CASE WHEN account -> 'email_confirmed_at' = 'null' THEN 'unconfirmed address' ELSE 'address' END, lower(account ->> 'email')
    WHERE account ->> 'email' LIKE '%_@_%'
    UNION ALL
    SELECT 'number', account ->> 'phone' WHERE account ->> 'phone' ~ '^[0-9+ ()./-]+$';
END;
$$;

CREATE PROCEDURE delete_due_accounts(keep interval DEFAULT '30 days', INOUT deleted bigint DEFAULT NULL, INOUT refused jsonb DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    account pg_catalog.uuid;
    refusal pg_catalog.text;
    before  bigint;
BEGIN
    -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    IF keep IS NULL OR keep < interval '0' THEN
        RAISE EXCEPTION 'accounts cannot be kept for %', quote_nullable(keep)
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Pass a period such as ''30 days''.';
    END IF;
    deleted := 0;
    -- A last admin can go once the other members have gone, so refused accounts get another try.
    LOOP
        before := deleted;
        refused := '{}';
        LOOP
            SELECT d.* INTO account, refusal FROM community_core.delete_next_due_account(now() - keep, account) d;
            COMMIT;
            PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            EXIT WHEN account IS NULL;
            IF refusal IS NULL THEN
                deleted := deleted + 1;
            ELSE
                refused := refused || jsonb_build_object(account, refusal);
            END IF;
        END LOOP;
        EXIT WHEN refused = '{}' OR deleted = before;
    END LOOP;
    FOR account, refusal IN SELECT * FROM jsonb_each_text(refused) LOOP
        RAISE WARNING 'account % cannot be deleted: %', account, refusal;
    END LOOP;
END;
$$;

COMMENT ON FUNCTION export_person(uuid) IS
'Returns a person''s rows in all tables on the map of personal data. person: an account or a linkup user; NULL means the caller. Members export their own data, the service anybody''s. An unknown id gives no rows. Stable. Errors: 22004 no person, 42501 another person, 55000 a module lacks its entries. Example: SELECT * FROM community_core.export_person(''00000000-0000-4000-8000-000000000001'')';
COMMENT ON FUNCTION export_person_as_text(uuid) IS
'Returns the rows of export_person with the JSON as text. Stable. Errors: 22004, 42501. Example: SELECT * FROM community_core.export_person_as_text(''00000000-0000-4000-8000-000000000001'')';
COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
'Puts a column on the map of personal data, or changes its entry. target: a table of the caller; erasure: a sentence on what an erasure does; holds: person (an id), address, parent (a foreign key to a person''s row) or copy (never exported); exported, exclude, condition: whether the export has the rows, without which columns, and which rows; covers: further columns that erasure describes; stays: they can still name the person afterwards; dated_by: the time of a row with an address. Volatile. Errors: 22004, 22023, 42501, 42703, 42809. Example: SELECT community_core.declare_personal_data(''forum.last_visits'', ''user_id'')';
COMMENT ON FUNCTION undeclare_personal_data(regclass, text) IS
'Takes a declared column off the map. target: a table of the caller. Returns whether it was declared. Volatile. Errors: 22004, 42501, 42809. Example: SELECT community_core.undeclare_personal_data(''forum.last_visits'', ''user_id'')';
COMMENT ON FUNCTION personal_data() IS
'Lists the map of personal data: each column that refers to a person, whether its rows are exported, and what an erasure does. Stable. Example: SELECT * FROM community_core.personal_data()';
COMMENT ON FUNCTION personal_data_entry() IS
'Trigger function of the map of personal data. The trigger''s argument stores an entry. It fires before TRUNCATE and does nothing.';
COMMENT ON FUNCTION redact(text, text[], text[], text, text) IS
'Replaces a person''s names and contacts (addresses, phone numbers, ids) in a text by mark, as whole words. kind: own (every address and international number goes too), shared (only the given ones), record (as shared, names in any case), evidence (as shared, but the text keeps its substance). NULL text gives NULL. Immutable. Errors: 22004, 22023. Example: SELECT community_core.redact(''Ask Jo or Joe'', ''{Jo}'')';
COMMENT ON FUNCTION redact_document(jsonb, text[], text[], text, text) IS
'As redact, for the values of a document. Keys stay; a value that is the person''s uuid becomes null. Immutable. Errors: 22004, 22023. Example: SELECT community_core.redact_document(''{"by": "Jo"}'', ''{Jo}'')';
COMMENT ON FUNCTION redact_document_text(text, text[], text[], text, text) IS
'As redact_document, for the text of a document. Immutable. Errors: 22004, 22023. Example: SELECT community_core.redact_document_text(''["Jo"]'', ''{Jo}'', ''{}'', ''own'', ''?'')';
COMMENT ON FUNCTION account_identifiers(jsonb) IS
'Returns the identifiers in a row of auth.users, each with its kind: name, address, unconfirmed address or number. Immutable, never an error. Example: SELECT * FROM community_core.account_identifiers(''{"email": "ada@example.org"}'')';
COMMENT ON PROCEDURE delete_due_accounts(interval, bigint, jsonb) IS
'Deletes the accounts whose deleted_at is older than keep, each in its own transaction. Returns their number in deleted. Returns the accounts that cannot go in refused, with the reasons, and warns of each. Errors: 22023, 2D000 inside a transaction block, 42501. Example: CALL community_core.delete_due_accounts(''30 days'')';
COMMENT ON FUNCTION delete_next_due_account(timestamptz, uuid) IS
'Takes one step of delete_due_accounts: deletes the first account behind after whose deleted_at is before cutoff. Returns it, with the reason if it stays; no row if none is due. Makes the transaction''s constraints immediate. Volatile. Errors: 22004, 42501. Example: SELECT * FROM community_core.delete_next_due_account(current_timestamp - interval ''30 days'')';

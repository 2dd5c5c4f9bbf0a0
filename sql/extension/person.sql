-- The export of a person's data, the redactor for documents, and the deletion of soft-deleted
-- accounts.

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
    brief_attempts int := 10;
BEGIN
    -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    IF keep IS NULL OR keep < interval '0' THEN
        RAISE EXCEPTION 'accounts cannot be kept for %', quote_nullable(keep)
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Pass a period such as ''30 days''.';
    END IF;
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('delete_due_accounts');
    END IF;
    -- A role with the grants of an earlier release lacks this function.
    IF NOT has_function_privilege('community_core.try_delete_next_due_account(timestamptz, uuid)', 'EXECUTE') THEN
        brief_attempts := 0;
    END IF;
    deleted := 0;
    -- A last admin can go once the other members have gone, so refused accounts get another try.
    LOOP
        before := deleted;
        refused := '{}';
        LOOP
            FOR attempt IN 1..brief_attempts + 1 LOOP
                IF attempt > brief_attempts THEN
                    SELECT d.* INTO account, refusal FROM community_core.delete_next_due_account(now() - keep, account) d;
                    EXIT;
                END IF;
                BEGIN
                    SELECT d.* INTO account, refusal FROM community_core.try_delete_next_due_account(now() - keep, account) d;
                    EXIT;
                EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
                    NULL;
                END;
                -- The attempt is rolled back. But a session that met a row of one of its finished
                -- subtransactions waits until the whole transaction ends.
                COMMIT;
                PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
                PERFORM pg_sleep(0.1 * attempt);
            END LOOP;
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
$$Returns a person's rows in all tables on the personal data map.

Members export their own data, and the service exports anybody's.

Arguments:
- person: The id of an account or of a linkup user. NULL means the caller. An unknown id gives no rows.

Errors:
- 22004: `person` is NULL and the request has no user.
- 42501: A member asks for another person.
- 55000: A module lacks its entries on the map.

Example:
SELECT * FROM community_core.export_person('00000000-0000-4000-8000-000000000001') WHERE table_name = 'public.notes';
$$;

COMMENT ON FUNCTION export_person_as_text(uuid) IS
$$Returns the rows of `export_person` with the JSON as text, which has no limit on nesting.

Arguments:
- person: As for `export_person`.

Errors: Those of `export_person`.

Example:
SELECT * FROM community_core.export_person_as_text('00000000-0000-4000-8000-000000000001') WHERE table_name = 'public.notes';
$$;

COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
$$Declares a column that links rows to a person, such as `user_id`, so that the rows are exported and erased with that person.

A declaration replaces the column's default entirely. Columns that look like secrets are never exported, unless
`covers` has them.

Arguments:
- target: A table of the caller.
- column_name: The column that contains a person's id or references a person's row. It is never a column of personal values.
- erasure: A sentence that describes what an erasure does. The default is derived from the column's foreign key.
- holds: What the column contains: `person` (an id), `address` (an email address), `parent` (a foreign key to a person's
  row), `owned` (a foreign key to a row that belongs to this one, such as an order's address), `copy` (a string or
  document that may mention people, and is never exported) or `nobody`. `nobody` exports and erases nothing. On the
  primary key it applies to the whole table, until the table gets a new key to people. Index `lower(column)` for an address.
  The default is `person`, unless the column has no foreign key, is no uuid and is not named like an id.
- exported: Includes the rows in the export.
- exclude: Columns to exclude from the export. Only `covers` or `undeclare_personal_data` ends an exclusion.
- condition: An SQL condition that exported rows must meet.
- covers: Further columns that `erasure` describes. They are exported even if they look like secrets.
- stays: Marks columns that can still identify the person after the erasure. `erasure` then gives the reason.
- dated_by: For an address, the column with the row's timestamp. A former address then matches the rows from the time when
  the person had it. Without this column, or where it is NULL, only the current address matches.

Errors:
- 22004: A required argument is NULL.
- 22023: The arguments do not fit together, the column fits several tables of people, or it needs `holds`.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42809: The relation is not a table.
- 55000: The call would add an audited table to the map that is not erasable and was not given `erasable => false`. Or a
  polymorphic key is already declared for another table.

Example:
SELECT community_core.declare_personal_data('notes', 'user_id', exclude => '{id}');
SELECT column_name, exclude, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;

COMMENT ON FUNCTION undeclare_personal_data(regclass, text) IS
$$Removes a declared column from the personal data map, and changes no row.

Arguments:
- target: A table of the caller.
- column_name: The declared column.

Returns: True if the column was declared, or if the map remembered it from before a migration.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.

Example:
SELECT community_core.undeclare_personal_data('notes', 'user_id');
$$;

COMMENT ON FUNCTION personal_data() IS
$$Lists each column that refers to a person, whether its rows are exported, and what an erasure does.

Returns: The arguments of `declare_personal_data`, as columns. `erasure` ends with the personal columns, whose former
values are erased from the log even if their row stays.

Errors: None.

Example:
SELECT column_name, holds, exported, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;

COMMENT ON FUNCTION personal_data_entry() IS
'Trigger function of the personal data map. The trigger''s argument stores an entry. It fires before TRUNCATE and does nothing.';

COMMENT ON FUNCTION redact(text, text[], text[], text, text) IS
$$Replaces a person's names and contacts in a string, as whole words.

Arguments:
- content: The text. NULL gives NULL.
- names: The person's names.
- contacts: The person's addresses, phone numbers and ids. A number with fewer than 7 digits is ignored.
- kind: `shared` replaces only the given names and contacts. `own` also replaces every address and international number.
  `record` is `shared` with case-insensitive names. `evidence` is `shared`, but removes at most three names per string, and
  retains a name that is the whole string or reads like a sentence. In lower case, it removes at most one name, and only if
  that is less than half of the string.
- mark: The replacement.

Errors:
- 22001: `content` or a list has more than 4 MB, a list more than 10,000 elements, or `mark` more than 100 bytes.
- 22004: `kind` or `mark` is NULL.
- 22023: The kind is unknown.

Example:
SELECT community_core.redact('Ask Jo or Joe', '{Jo}');
$$;

COMMENT ON FUNCTION redact_document(jsonb, text[], text[], text, text) IS
$$Redacts the values of a JSON document as `redact` does.

Keys are unchanged. A value that is the person's uuid becomes null.

Arguments:
- content: The document. PostgreSQL writes out its numbers before the limit on its length applies, so huge exponents need a lot of memory.
- names, contacts, kind, mark: As for `redact`.

Errors: Those of `redact`.

Example:
SELECT community_core.redact_document('{"by": "Jo"}', '{Jo}');
$$;

COMMENT ON FUNCTION redact_document_text(text, text[], text[], text, text) IS
$$Does the work of `redact_document` on the text of a document.

Arguments:
- content: The document, as text.
- names, contacts, kind, mark: As for `redact`.

Errors: Those of `redact`.

Example:
SELECT community_core.redact_document_text('["Jo"]', '{Jo}', '{}', 'own', '?');
$$;

COMMENT ON FUNCTION account_identifiers(jsonb) IS
$$Internal. Returns the identifiers in a row of `auth.users`.

Arguments:
- account: The row, as a document.

Returns: Each identifier with its kind: name, address, unconfirmed address or number.

Errors: None.

Example:
SELECT * FROM community_core.account_identifiers('{"email": "ada@example.org"}');
$$;

COMMENT ON PROCEDURE delete_due_accounts(interval, bigint, jsonb) IS
$$Deletes the accounts whose `deleted_at` is old enough, each in its own transaction.

To avoid deadlocks, a deletion that waits 50 ms for a lock is rolled back and retried. After ten such attempts, which
take about six seconds, the last attempt waits for its locks. A caller without EXECUTE on `try_delete_next_due_account`
makes only that last attempt.

Arguments:
- keep: How long an account is retained after its `deleted_at`.
- deleted: Returns the number of deleted accounts.
- refused: Returns the accounts that cannot be deleted, with the reasons. Each also raises a warning.

Errors:
- 22023: `keep` is NULL or negative.
- 2D000: The call is inside a transaction block.
- 42501: The caller lacks privileges on `auth.users`.

Example:
CALL community_core.delete_due_accounts('30 days');
$$;

COMMENT ON FUNCTION try_delete_next_due_account(timestamptz, uuid) IS
'Internal. As delete_next_due_account, but raises 55P03 after waiting 50 ms for a lock.';

COMMENT ON FUNCTION delete_next_due_account(timestamptz, uuid) IS
$$Deletes one due account, as a step of `delete_due_accounts`.

It makes the transaction's constraints immediate.

Arguments:
- cutoff: An account is due if its `deleted_at` is before this time.
- after: The account of the previous step. NULL begins with the first account.

Returns: The account, with the reason if it cannot be deleted. There is no row if no account is due.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller lacks privileges on `auth.users`.

Example:
SELECT * FROM community_core.delete_next_due_account('2021-01-01');
$$;

-- Written by scripts/upgrade-script. Do not edit.
SELECT pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
DO $$
DECLARE
    stranger text;
BEGIN
    SELECT CASE r.role WHEN 0 THEN 'public' ELSE pg_get_userbyid(r.role) END INTO stranger
    FROM pg_namespace n CROSS JOIN LATERAL (
        SELECT n.nspowner UNION SELECT grantee FROM aclexplode(n.nspacl) WHERE privilege_type = 'CREATE'
        UNION SELECT proowner FROM pg_proc WHERE pronamespace = n.oid
        UNION SELECT oprowner FROM pg_operator WHERE oprnamespace = n.oid
    ) AS r (role)
    WHERE n.nspname = '@extschema@' AND r.role <> current_user::regrole
      AND NOT EXISTS (SELECT FROM pg_roles s WHERE s.oid = r.role AND s.rolsuper)
    LIMIT 1;
    IF stranger IS NOT NULL THEN
        RAISE EXCEPTION 'role % can create objects in schema @extschema@, which would run with the rights of every caller', stranger
            USING ERRCODE = 'insufficient_privilege', HINT = 'DROP SCHEMA @extschema@, then create the extension again.';
    END IF;
END
$$;
DO $$
DECLARE
    role text;
BEGIN
    FOREACH role IN ARRAY ARRAY['anon', 'authenticated', 'service_role'] LOOP
        IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = role) THEN
            BEGIN
                EXECUTE format('CREATE ROLE %I NOLOGIN NOINHERIT', role);
            EXCEPTION WHEN duplicate_object OR unique_violation THEN
                NULL; -- another database of this cluster was a moment faster
            END;
        END IF;
    END LOOP;
END
$$;
SELECT pg_catalog.set_config('search_path', '@extschema@, pg_temp', true);
ALTER EVENT TRIGGER community_core_after_create_view ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
REVOKE EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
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
ALTER EVENT TRIGGER community_core_before_drop_extension ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_drop_extension ENABLE ALWAYS;
CREATE OR REPLACE FUNCTION "try_delete_next_due_account"(
	"cutoff" timestamp with time zone,
	"after" uuid
) RETURNS TABLE (
	"account" uuid,
	"refusal" TEXT
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'try_delete_next_due_account_wrapper';
COMMENT ON FUNCTION undo_changes(regclass, text, text, text[], text[]) IS
$$Undoes a transaction or a whole request, and can keep later values in the columns and tables that you specify.

It follows the rules of `undo_transaction`. The DETAIL of a conflict lists all conflicts of that transaction. Its last line is
`Arguments for undo_changes: ` and a JSON object with the arrays `keep_later` and `skip` that resolve them. A total that keeps its
later value does not reflect the undo, so recount it. Each warning appears once in a call.

Arguments:
- target: An audited table. With `context`, it can be any table of the log, or the log itself.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. Pass either `entry` or `context`.
- context: A value of `community_core.audit_context`. Its transactions are undone in all tables of the log, newest first. The
  writes get the context `undo of context <context>`, unless the session has set one.
- keep_later: Columns as `table.column`, without quotes. If one of them has changed since in a row, or its former value references
  a deleted row, none of them is updated in that row. In a restored row, a nullable foreign key to a deleted row becomes NULL,
  unless it has ON DELETE CASCADE or a legal hold defers erasures. A row that was edited since is never deleted.
  An item that is no column can be a table's name. Its rows that were updated or inserted, and whose later DELETE is in the log,
  then stay deleted, also for the older transactions of the context. This keeps no column of any other row.
- skip: Tables whose entries are ignored, without quotes. They need not be audited any more, and may have been dropped.

Returns: The columns of `undo_transaction`, and in `kept` the columns that did not get their logged values. `operation` is NULL
if nothing was left to write in the row. If `kept` is empty too, the row stays deleted.
A row appears once for each transaction that changed it.

Errors:
- 22001: An argument is too long.
- 22004: `target`, `keep_later`, `skip` or one of their elements is NULL.
- 22023: The call has both `entry` and `context`, or neither. The context is empty or unknown. `keep_later` contains a column of
  a primary key.
- 23503: A row would reference a deleted row.
- 42501: Row-level security hides some entries of the context.
- 42703: An item of `keep_later` is neither a column nor a table.
- 42P01: A table in `skip` is unknown.
- 55000: The context shares a transaction with another context, or a table of the log records no context. The errors of
  `undo_transaction` apply too.

Example:
SET community_core.audit_context = 'request 5f2c';
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
RESET community_core.audit_context;
SELECT * FROM community_core.undo_changes('customers', context => 'request 5f2c');
$$;
COMMENT ON FUNCTION benchmark_table(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean) IS
$$Creates and refreshes a benchmark, a view of k-anonymous group statistics, from a table with one row per person.

A repeated call changes the benchmark, as with `create_benchmark`. The call warns of inaccurate or missing statistics. It blocks writes to
the table until the transaction ends.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the table.
- target: The table, which the caller must own.
- subject: The column with the person's id: a uuid, an integer or a string. It needs a unique index of its own.
- value: A column, or an expression over the row, that gives a number or a boolean. It runs as the table's owner.
- consent: A boolean column or expression, which also runs as the table's owner. NULL means no.
- dimensions: Up to 4 columns to group by. None may be named `subject`, `value` or `observed_at`.
- k: The minimum group size, at least `community_core.min_k`.
- minimum, maximum: The range of the value, which defaults to 0 and 1 for a boolean. Statistics are rounded to steps of at
  most 1 % of the range, and values outside it are excluded.
- dry_run: Changes nothing and blocks no writer, but requires a read-write transaction. The call returns the states after
  all cooldowns, and warns if the real call would start a 30-day cooldown.

Returns: The number of people in each `state` that occurs: `included`, `no consent`, `no value`, `outside the range`,
`waiting`, `in cooldown`, `equal or dominant values` or `not eligible`.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, or an expression may read other rows.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The subject, the value or the consent has the wrong type.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 20) AS n;
SELECT * FROM community_core.benchmark_table('pay', 'staff', 'id', 'salary', 'shares');
$$;
COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
$$Brings a benchmark up to date with the changes since the last refresh.

It reports how many people are in several groups or have several rows with the same latest time, if there are any.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source again, and warns of inaccurate or missing statistics. The first refresh of each day (UTC) reads the whole source
  automatically if the consent is a view, or if the source uses the clock, a function that is not immutable, or a table that is
  missing from `watch`. For such a source, so does a refresh that finds a new series or doubles the number of people.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
CREATE OR REPLACE PROCEDURE delete_due_accounts(keep interval DEFAULT '30 days', INOUT deleted bigint DEFAULT NULL, INOUT refused jsonb DEFAULT NULL)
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
COMMENT ON FUNCTION redact(text, text[], text[], text, text) IS
$$Replaces a person's names and contacts in a string, as whole words.

Arguments:
- content: The text. NULL gives NULL.
- names: The person's names.
- contacts: The person's addresses, phone numbers and ids. A number with fewer than 7 digits is ignored.
- kind: `shared` replaces only the given names and contacts. `own` also replaces every address and international number.
  `record` is `shared` with case-insensitive names. `evidence` is `shared`, but the text keeps its substance.
- mark: The replacement.

Errors:
- 22001: `content` or a list has more than 4 MB, a list more than 10,000 elements, or `mark` more than 100 bytes.
- 22004: `kind` or `mark` is NULL.
- 22023: The kind is unknown.

Example:
SELECT community_core.redact('Ask Jo or Joe', '{Jo}');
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
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
DO $$
DECLARE
    routine regprocedure;
    -- Release 0.4.0 brought this function, together with the grants to PUBLIC.
    lacks_public_grants CONSTANT boolean := NOT EXISTS (
        SELECT FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(p.proacl) g
        WHERE p.oid = '@extschema@.benchmark_shares(text)'::regprocedure AND g.grantee = 'pg_database_owner'::regrole);
    -- Release 0.6.0 brought this function, together with the grants of log_functions.
    lacks_log_grants CONSTANT boolean := NOT EXISTS (
        SELECT FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(p.proacl) g
        WHERE p.oid = '@extschema@.audit_feed'::regproc AND g.grantee = 'pg_database_owner'::regrole);
    -- Every role may call these. They act with the caller's rights on the log and the table.
    log_functions CONSTANT text[] := ARRAY[
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording', 'undo_transaction', 'restore_row'
    ];
    opened record;
    app_functions CONSTANT text[] := ARRAY[
        'request_claims', 'request_user', 'is_service', 'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt',
        'k_anonymous_count', 'k_anonymous_avg', 'k_anonymous_percentile',
        'linkup_setting', 'linkup_document_fault', 'forum_setting', 'spaces_setting', 'uuid_v7',
        'export_person', 'export_person_as_text',
        'is_anonymous_guest', 'canonical_pair', 'memoized', 'refuse', 'refuse_other_person'
    ];
BEGIN
    FOR routine IN
        SELECT p.oid FROM pg_catalog.pg_proc p
        JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
        JOIN pg_catalog.pg_depend d ON d.classid = 'pg_catalog.pg_proc'::regclass AND d.objid = p.oid
        JOIN pg_catalog.pg_extension e
             ON d.refclassid = 'pg_catalog.pg_extension'::regclass AND d.refobjid = e.oid
        WHERE e.extname = 'community_core' AND n.nspname = '@extschema@'
          -- An update leaves the grants of existing functions alone.
          AND NOT EXISTS (SELECT FROM pg_catalog.aclexplode(p.proacl) g WHERE g.grantee = 'pg_database_owner'::regrole)
    LOOP
        EXECUTE pg_catalog.format(
            'REVOKE EXECUTE ON ROUTINE %s FROM PUBLIC, anon, authenticated, service_role',
            routine);
        EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO pg_database_owner', routine);
        IF (SELECT proname FROM pg_catalog.pg_proc WHERE oid = routine) = ANY (app_functions || log_functions) THEN
            EXECUTE pg_catalog.format(
                'GRANT EXECUTE ON ROUTINE %s TO anon, authenticated, service_role', routine);
        END IF;
        -- Every role may call these too. One acts with the caller's privileges, and the other reads only its arguments.
        IF (SELECT proname FROM pg_catalog.pg_proc WHERE oid = routine) IN ('undo_changes', 'json_changes') THEN
            EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO PUBLIC, anon, authenticated, service_role', routine);
        END IF;
        -- In an update, undo_changes must not give back what the owner has revoked on undo_transaction. REVOKE would also
        -- change pg_init_privs, and dumps would then leave the revocation out.
        IF routine = '@extschema@.undo_changes'::regproc AND NOT lacks_log_grants THEN
            UPDATE pg_catalog.pg_proc p
            SET proacl = ARRAY(
                SELECT item FROM pg_catalog.unnest(p.proacl) AS item, pg_catalog.aclexplode(ARRAY[item]) g
                WHERE pg_catalog.has_function_privilege(
                    CASE WHEN g.grantee <> 0 THEN pg_catalog.pg_get_userbyid(g.grantee) ELSE 'public' END,
                    '@extschema@.undo_transaction'::regproc, 'EXECUTE'))
            WHERE p.oid = routine;
        END IF;
    END LOOP;
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace n, pg_catalog.aclexplode(n.nspacl) g
                   WHERE n.nspname = '@extschema@' AND g.grantee = 'pg_database_owner'::regrole) THEN
        GRANT USAGE ON SCHEMA @extschema@ TO pg_database_owner, anon, authenticated, service_role;
    END IF;
    IF lacks_public_grants THEN
        -- Indexes call this pure function as the role that writes the row, which may be any role of the application.
        GRANT EXECUTE ON FUNCTION @extschema@.search_vector(text, text, text, boolean) TO PUBLIC;
        -- These check SELECT on the benchmark's view, and answer about groups only.
        GRANT EXECUTE ON FUNCTION @extschema@.benchmark(text), @extschema@.benchmark_coverage(text),
            @extschema@.benchmark_shares(text) TO PUBLIC;
    END IF;
    FOR opened IN
        SELECT o.*, i.initprivs
        FROM (SELECT tableoid, oid, proowner, 'EXECUTE', 'FUNCTION ' || oid::regprocedure, pg_catalog.has_function_privilege('anon', oid, 'EXECUTE')
              FROM pg_catalog.pg_proc WHERE pronamespace = '@extschema@'::regnamespace AND proname = ANY (log_functions)
              UNION ALL
              SELECT tableoid, oid, nspowner, 'USAGE', 'SCHEMA @extschema@', pg_catalog.has_schema_privilege('anon', oid, 'USAGE')
              FROM pg_catalog.pg_namespace WHERE nspname = '@extschema@') AS o (classoid, objoid, owner, privilege, object, anon_has_it)
        LEFT JOIN pg_catalog.pg_init_privs i USING (classoid, objoid)
        WHERE lacks_log_grants
    LOOP
        IF opened.anon_has_it THEN
            EXECUTE pg_catalog.format('GRANT %s ON %s TO PUBLIC', opened.privilege, opened.object);
        END IF;
        -- GRANT in this script copies the application's own grants to pg_init_privs, and dumps would then leave them out.
        -- A skipped grant is listed too, so that a dump revokes it from the new installation.
        UPDATE pg_catalog.pg_init_privs i
        SET initprivs = pg_catalog.array_remove(opened.initprivs, item) || item
        FROM pg_catalog.makeaclitem(0, opened.owner, opened.privilege, false) AS item
        WHERE (i.classoid, i.objoid) = (opened.classoid, opened.objoid);
    END LOOP;
END
$$;
DO $$
DECLARE
    routine CONSTANT regprocedure := '@extschema@.benchmark_position(text)';
    item    CONSTANT aclitem := (
        SELECT g FROM pg_catalog.pg_init_privs i, pg_catalog.unnest(i.initprivs) g
        WHERE i.classoid = 'pg_catalog.pg_proc'::regclass AND i.objoid = routine AND pg_catalog.starts_with(g::text, '=') LIMIT 1);
BEGIN
    IF item IS NULL THEN
        RETURN;
    END IF;
    UPDATE pg_catalog.pg_init_privs SET initprivs = pg_catalog.array_remove(initprivs, item)
    WHERE classoid = 'pg_catalog.pg_proc'::regclass AND objoid = routine;
    UPDATE pg_catalog.pg_proc SET proacl = pg_catalog.array_remove(proacl, item) WHERE oid = routine AND item = ANY (proacl);
    IF FOUND THEN
        RAISE WARNING 'PUBLIC may no longer call @extschema@.benchmark_position, which tells about the person in the claim sub'
            USING DETAIL = 'The roles anon, authenticated and service_role, and the database owner, keep the privilege.',
                  HINT = 'If your application has a role of its own: GRANT EXECUTE ON FUNCTION @extschema@.benchmark_position(text) TO your_role';
    END IF;
END
$$;
SELECT @extschema@.upgrade_modules();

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
COMMENT ON FUNCTION audit_tables(text[], text, text[], text[], regclass) IS
$$Audits the specified tables, or all tables of a schema, in one audit log.

For a newly audited table, entries are erasable, and an UPDATE logs only the changed columns (`record = changes`). Rollups
and columns whose names suggest a secret are excluded. Write all names as PostgreSQL stores them, without quotes:
`'{User}'` refers to the table `"User"`.

Unless you list them in `tables`, the call skips internal tables and the tables of extensions, modules, migration tools
and other owners. It also skips partitions, inheritance children, unlogged tables, tables without a primary key, and tables
that appear to store secrets. The last applies if the primary key's name suggests a secret, or if the table's name ends in
session, token, credential, authenticator or confirmation, or a plural of these. If you list a table without a primary
key, it is audited, but its entries are not erasable.

Repeat the call after each migration. It audits new tables, and excludes new rollups and secrets. A table that is already
audited keeps its log and all other settings, including any columns that you included with `audit_changes`. If nothing has
changed, the call blocks no writes and logs nothing. After a call without `tables`, `status()` warns about the schema's new
tables, and tables without a primary key, until you audit or skip them.

Exclusions are remembered when auditing stops and restarts. A new table inherits the exclusions of an audited table that
had the same name, or whose columns all exist in the new table. Excluding a column does not remove it from existing entries,
so the call warns if the table has any.

Arguments:
- tables: The tables to audit. NULL means all tables of the schema. If auditing of a table was stopped or its triggers were
  disabled, it restarts only if you list the table here. Listing a table also replaces its missing log, and starts to
  fill a column such as `tenant_id` that was added to the log.
- schema: The schema of the tables. NULL means the current one.
- skip: Tables not to audit. If they are being audited, that stops. Later calls skip them too, also in a database
  that is loaded from a schema dump. The first call stores that choice in a trigger on the table, and blocks its writers.
- exclude: Additional columns to exclude from the log, each as `table.column`.
- log: The log for newly audited tables. NULL means the one that your tables in the schema use. If there is none, the call creates
  `audit_log` in the schema that `community_core.side_schema` names, or else in `<schema>_audit`. That log has 16 `lanes`,
  and `on_hold` set to `wait`. It also gets `compact_seals`, unless `set_option` would reject that option.

Returns: One row for each table, ordered by name: the qualified `table_name`, whether it is `recorded`, its `log`, and its
`excluded` columns. The `note` says why it was skipped, or what an undo or an erasure cannot do for it. It also reports a
foreign key to a table that uses another log, and a name that suggests a cache or a `verification` table. A table whose
log is missing is not `recorded`. The note reports that, and each column of the log that listing the table would fill.

Errors:
- 22004: `skip` or `exclude` is NULL, or an array contains NULL.
- 22023: A table is in both `tables` and `skip`, or an exclusion refers to a table that the call does not cover. A partition
  would have different settings from its table. The schema's tables use several logs, or the log cannot erase records.
- 3F000: The schema does not exist.
- 42501: The caller does not own a named table, or may not create the log's schema.
- 42622: The name `<schema>_audit` is too long.
- 42703: A column does not exist.
- 42P01: A table does not exist.
- 55P03: Concurrent transactions kept the tables from being free together. Pass one table per transaction.
- 55000: `log` is not an audit log.

Example:
SELECT * FROM community_core.audit_tables(tables => '{accounts}');
$$;
CREATE OR REPLACE FUNCTION "create_bracket_view"(
	"name" TEXT,
	"target" regclass,
	"subject" TEXT,
	"value" TEXT,
	"consent" TEXT,
	"edges" NUMERIC[],
	"dimensions" text[] DEFAULT '{}',
	"k" INT DEFAULT 5
) RETURNS TABLE (
	"state" TEXT,
	"people" bigint
)
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_bracket_view_wrapper';
ALTER EVENT TRIGGER community_core_after_create_view ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
REVOKE EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
DO $$
DECLARE
    routine CONSTANT regproc := '@extschema@.is_anonymous_guest';
    public_grant aclitem;
    initial_grants aclitem[];
BEGIN
    SELECT pg_catalog.makeaclitem(0, p.proowner, 'EXECUTE', false), i.initprivs INTO public_grant, initial_grants
    FROM pg_catalog.pg_proc p
    JOIN pg_catalog.pg_init_privs i ON i.classoid = p.tableoid AND i.objoid = p.oid
    WHERE p.oid = routine;
    IF NOT FOUND OR public_grant = ANY (initial_grants) THEN
        RETURN;
    END IF;

    IF pg_catalog.has_function_privilege('anon', routine, 'EXECUTE') THEN
        GRANT EXECUTE ON FUNCTION @extschema@.is_anonymous_guest TO PUBLIC;
    END IF;
    -- That GRANT copies the application's own grants to pg_init_privs, and dumps would then omit
    -- them. A skipped grant is listed too, so that a dump revokes it from the new installation.
    UPDATE pg_catalog.pg_init_privs SET initprivs = initial_grants || public_grant
    WHERE classoid = 'pg_catalog.pg_proc'::regclass AND objoid = routine;
END
$$;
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
COMMENT ON FUNCTION undo_transaction(regclass, text) IS
$$Undoes the changes that one transaction made to the tables of an audit log.

It reverts the net change of each row, with the caller's privileges and under row-level security, and changes everything or
nothing. Its writes are audited, so an undo can be undone. Their context is `undo of entry <entry>`, unless the session has
set one. To preview an undo, roll it back. If later changes conflict with it, the error lists them, and `undo_changes` can
undo the other changes.

Rollups and generated columns are recomputed, and identity keys get their former values. Bookkeeping columns, such as
`updated_at` and `lock_version`, never cause a conflict. In a restored row, a column that was added since gets the value that
its migration gave to the other rows. The rows of a deleted and erased person are excluded, as are the rows that reference them.

A warning counts the excluded rows. Other warnings report columns that may not be restored exactly, unaudited tables that
reference a restored row, secrets that remain unchanged in updated rows, and other logs with entries of the transaction.
It also warns if it keeps matches that the transaction created, or reverts a person's own change to a column that their consent reads.

Arguments:
- target: An audited table. The caller needs SELECT on its log, and the privileges for each write on each table.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. It is not the key of a row.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied. A table without
a primary key has a NULL `key`. If the current transaction has already undone this transaction, there are no rows.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, or has no such entry.
- 23502: A deleted row has no value for a NOT NULL column. Any other constraint raises its usual error.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the transaction.
- 54000: The undo would need more than 4 GB of memory.
- 55000: A column to write has changed since, a primary key is in use, newer rows reference a row to delete, or a trigger
  changed a written value. The undo would restore a consent to group statistics, or a yes in a mutual choice, or would break
  a tree. `undo_changes` accepts a confirmation for these. The entry was erased,
  or a required value was erased, pruned or stored as a hash, or its column was converted or replaced. The table was truncated
  or had unaudited changes since. The transaction dropped a column, changed a GENERATED ALWAYS key, inserted into a table of
  people, wrote a table of a module, or inserted or updated a row without a primary key. The log lacks `transaction_id`. A
  `json[]` or `jsonb[]` to write has an array as an element.

Example:
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
SELECT * FROM community_core.undo_transaction('customers',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'DELETE'));
$$;
COMMENT ON FUNCTION undo_changes(regclass, text, text, text[], text[]) IS
$$Undoes a transaction or a whole request, and can keep later values in the columns, rows and tables that you specify.

It follows the rules of `undo_transaction`. The DETAIL of a conflict lists all conflicts of that transaction. Its last line is
`Arguments for undo_changes: ` and a JSON object with the arrays `keep_later` and `skip` that resolve them. A total that keeps its
later value does not reflect the undo, so recount it. Each warning appears once in a call.
The error of a foreign key or a unique index gets that line too. If the constraint is deferred, a warning has it.

Restored consents and yeses need a confirmation by the table's owner. A broken tree (a nested set or materialized paths) needs
one by the caller. The hint has the call, and the DETAIL ends with `Confirmation for undo_changes: ` and the same JSON object.
A consent cannot be confirmed if the person made the undone change, a column that it reads has changed since, or the pair's
match has ended. Its row is then a conflict.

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
  `table.*` leaves each conflicting row of the table as it is, in all undone transactions: a row that is missing or was erased
  from the log, whose key or unique value is taken, whose parent was deleted, or that is to be deleted but was edited or has
  gained children. A changed column still needs `table.column`. If a row is not deleted or not restored, neither are its
  children. A choice that stays keeps its match from returning.
- skip: Tables whose entries are ignored, without quotes. They need not be audited any more, and may have been dropped.
  An item that is no table can be a confirmation, such as `check of 11 consents` or `check of tree public.pages`. One that is
  not needed is ignored.

Returns: The columns of `undo_transaction`, and in `kept` the columns that did not get their logged values. `operation` is NULL
if nothing was left to write in the row. If `kept` is empty too, the row stays deleted or as it is.
A row appears once for each transaction that changed it.

Errors:
- 22001: An argument is too long.
- 22004: `target`, `keep_later`, `skip` or one of their elements is NULL.
- 22023: The call has both `entry` and `context`, or neither. The context is empty or unknown. `keep_later` contains a column of
  a primary key.
- 23503: A row would reference a deleted row.
- 23505: Another row has taken a unique value.
- 42501: Row-level security hides some entries of the context.
- 42703: An item of `keep_later` is not a column, a table or `table.*`.
- 42P01: A table in `skip` is unknown.
- 55000: A confirmation is missing or has the wrong count. The context shares a transaction with another context, or a table
  of the log records no context. The errors of `undo_transaction` apply too.

Example:
SET community_core.audit_context = 'request 5f2c';
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
RESET community_core.audit_context;
SELECT * FROM community_core.undo_changes('customers', context => 'request 5f2c');
$$;
COMMENT ON FUNCTION restore_row(regclass, text, text, jsonb, boolean) IS
$$Restores one row to the version of an entry, and overwrites any later changes.

It updates the existing row or inserts a deleted one, with the caller's privileges and under row-level security, and writes no
other row. The write is audited with the context `restore of entry <entry>`, unless the session has set one. Without
`overrides`, a row that already has this version is not written.

A column keeps its current value if it is excluded, was added since, or has only a hash in the log. In a deleted row, such a
column is filled as in `undo_transaction`, and a hash requires an override. A timestamp such as `updated_at` gets the current
time, and `lock_version` increases by one. Rollups and generated columns are recomputed. Any other column that a migration has
converted or replaced since requires an override.

It warns if the version was never committed, if excluded secrets remain unchanged in an existing row, and if it restores a
deleted row although the audit triggers were disabled for a while.

Arguments:
- target: An audited table with a primary key. The caller needs SELECT on its log, and the privileges for the write.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- entry: An `entry` of `audit_history` or `audit_feed` for this row.
- overrides: An object that maps column names to values, which supply or replace those of the version.
- before: True restores the row as it was before the entry's change, and false as it was afterwards. The entry of a DELETE
  restores the deleted row in both cases.

Returns: The row, with the audited columns that the caller may read.

Errors:
- 22001: The text of `overrides` has more than 16 MB.
- 22004: An argument is NULL.
- 22023: The table is not audited, the key is invalid, the entry belongs to another row, or the row did not exist `before` it.
  `overrides` is not an object, or specifies a column of the key or one that the database computes.
- 23502: A deleted row has no value for a NOT NULL column. Any other constraint raises its usual error.
- 42501: The caller lacks a privilege, or row-level security hides the row or one of its entries.
- 42703: `overrides` specifies an unknown column.
- 55000: The version was erased, precedes unaudited changes, or lacks a required value. A trigger changed a written value. The
  call would restore a consent to group statistics, or a yes in a mutual choice. The table belongs to a module.
  The write would break a tree, and `overrides` has neither `lft` nor `path`.

Example:
SELECT community_core.restore_row('customers', '42',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'INSERT'));
$$;
CREATE OR REPLACE PROCEDURE validate_rollups(parent regclass DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    step      record;
    place     text[];
    checked   bigint := 0;
    corrected bigint := 0;
    expected  bigint;
    told      timestamptz := '-infinity';
BEGIN
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('validate_rollups');
    END IF;
    LOOP
        COMMIT;
        SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
        -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
        SELECT * INTO step FROM community_core.validate_rollups_step(parent, place);
        EXIT WHEN NOT FOUND;
        place := step.next;
        checked := checked + step.checked;
        corrected := corrected + step.corrected;
        IF place IS NULL THEN
            RAISE NOTICE 'validated %: replaced % stored values in % parents', step.rollups, corrected, checked;
            checked := 0;
            corrected := 0;
        ELSIF step.checked > 0 AND cardinality(place) > 1 AND told < clock_timestamp() - interval '1 second' THEN
            -- The name of a rollup begins with its parent's. A table that was never analyzed has no reltuples.
            SELECT sum(CASE WHEN leaf.reltuples > 0 THEN leaf.reltuples::bigint ELSE pg_stat_get_live_tuples(leaf.oid) END)
            INTO expected
            FROM pg_class p, pg_class leaf
            WHERE p.relkind IN ('r', 'p') AND starts_with(step.rollups, format('%s.%I.', p.relnamespace::regnamespace, p.relname))
              AND leaf.oid = ANY (p.oid || ARRAY(SELECT relid::oid FROM pg_partition_tree(p.oid))) AND leaf.relkind = 'r';
            RAISE NOTICE 'validating %: this call has checked % of about % parents', step.rollups, checked, greatest(expected, checked);
            told := clock_timestamp();
        END IF;
    END LOOP;
END
$$;
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

The caller must own both tables. Clients that write to the child need no privileges on the parent. A notice reports how
many stored values were replaced. Call the function again to repair or change the rollup.

It warns about a missing index, another trigger that writes the column, and a function used by the parent that needs a search
path. It also warns if the column has a unique index, has a foreign key that can block or cascade a deletion, or is an
integer column that stores an average. Finally, it warns if rollups form a cycle of tables, if the parent's rollups
differ in `at_commit`, or if a literal such as `'now'` or `'today'` becomes a fixed time.

Arguments:
- parent: The table that stores the value.
- column: The parent's column that stores the value. Without child rows, a count or sum is 0. Other aggregates use the
  column's default if it is a constant, and NULL otherwise.
- aggregate: `count(*)`, `count(x)`, `count(DISTINCT x)`, `sum(x)`, `avg(x)`, `min(x)`, `max(x)`, `first(x ORDER BY y)` or
  `last(x ORDER BY y)`. `x` and `y` are immutable expressions over the child's columns. `first` and `last` give the value
  of that row, even if it is NULL, and the child's primary key breaks ties. Each aggregate can have `FILTER (WHERE …)`.
  Except for `first` and `last`, it can be wrapped in `coalesce(…, constant)`, if the constant equals the value without child rows.
- child: The table whose rows are aggregated.
- child_key, parent_key: The columns by which a child refers to its parent. NULL means those of the one foreign key
  between the tables. Without a foreign key, `child_key` is required, and `parent_key` defaults to the primary key.
  If that key is an identity or has a volatile default, as in `user_stats (id serial, user_id UNIQUE REFERENCES users)`, a
  unique foreign key to the columns that `child_key` references is used instead. The call warns if there is none.
- filter: A condition on the child's columns. Only matching rows are included. NULL includes all rows. If the
  aggregate has FILTER too, a row must match both conditions.
- protect: Ignore any value that an INSERT or UPDATE assigns to the column, even from the owner. Foreign key actions
  still apply.
- at_commit: Defer the parent's update until the transaction commits. Until then, the transaction sees the old value.
  This has no benefit if each statement is its own transaction.
- validate: Count the existing rows now, blocking writes, and also row locks and foreign key checks on the parent. For
  large tables, pass false and call `validate_rollups` later. Until then, each write
  recounts the parent rows that it affects, `status()` reports the rollup, and `verify_counters` skips it.

Errors:
- 0A000: The aggregate is not in the list, `coalesce` has another constant, the child is a partition, or a table takes part in inheritance or has ON COMMIT
  DELETE ROWS.
- 22004: A required argument is NULL.
- 22023: The column's default is not 0 for a count or a sum, or a NOT NULL column has no constant default.
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own both tables, or a partition of the child has another owner.
- 42703: A column does not exist.
- 42710: The column already aggregates other rows.
- 42804: A column or a value has the wrong type.
- 42830: The tables do not have exactly one foreign key, or the parent's key is ambiguous or not unique.
- 42P17: An expression is not immutable.
- 55P03: Concurrent transactions kept the tables from being free together.

Example:
SELECT community_core.create_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
INSERT INTO replies VALUES (3, 2, 7, '2026-02-01');
SELECT id, last_reply_at FROM topics ORDER BY id;
$$;
COMMENT ON FUNCTION erase_person(regclass, text) IS
$$Erases a person's values from the audit logs, without deleting the person's row.

Call it in the transaction that anonymizes the account, or afterwards. If that transaction writes more entries, its
commit repeats the erasure. The updates of later transactions are never erased automatically.

The call changes none of your tables, and applies only to tables
that are audited as erasable. If more of the person's rows are deleted in the next 30 days, `maintain()` erases their
entries within a day. A role with EXECUTE on this function can erase every person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.

Returns: For each table, the numbers of erased and of retained log entries. Entries are kept if they are not
erasable, or belong to a live child that is not exported.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE.
- 55000: A log is under a legal hold, at the call or when the commit repeats it.

Example:
SELECT community_core.audit_changes('members', erasable => true);
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.erase_person('members', '77');
$$;
COMMENT ON FUNCTION verify_erasure(regclass, text, text[]) IS
$$Searches all tables and audit logs for what is left of a person.

It searches for the id in the columns of the personal data map, and in columns with similar names. It uses the caller's
privileges, and warns about each table that the caller cannot read or that row-level security filters. A table's owner
sees all its rows, even under FORCE ROW LEVEL SECURITY. Children of deleted parents can only be found for 30 days after
the erasure. Outside that period, the call warns.

It also warns about tables whose rows were deleted in the same transaction as the person, but still have values in the
log. These rows may belong to other people.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.
- texts: Strings such as an email address. They are matched case-insensitively inside any text column, array or JSON string.

Returns: The number of rows for each column. `found_in` is `table` for live rows, `log` for entries that contain values,
`key` for entries whose composite key contains the id, and `actor` for entries that the person made.

Errors:
- 22004: An argument or a string is NULL.
- 22023: The table is not declared, or a string is empty.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE. Or nothing was found, but the caller cannot read all entries in the log of a table on
  the personal data map.

Example:
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.verify_erasure('members', '77', '{jo@example.org}');
$$;
COMMENT ON FUNCTION erase_audit_subject(uuid) IS
$$Erases a person's id, and the log columns that belong to it, from every audit log that the caller owns.

It does not erase the logged values of the rows that the person changed; use `erase_audit_record` for those. Other
people's data is retained too. The erasure is recorded in the hash chain, so the log still passes
verification. A log that cannot be written to, or that belongs to another role, raises a warning. If the call
can therefore erase nothing, it fails, except in a trigger. It also covers the later entries of its transaction.

Arguments:
- person: The person's id. NULL erases nothing.

Returns: Each log that had entries about the person, and their number.

Errors:
- 42501: Logs with erasable columns exist, and the caller owns none of them.
- 55000: A log is under a legal hold with `on_hold = wait`, or a log failed and nothing was erased.

Example:
SELECT * FROM community_core.erase_audit_subject('11111111-1111-4111-8111-111111111111');
$$;
COMMENT ON FUNCTION erase_audit_actor(text, regclass) IS
$$Erases a person whose id is a number or a string, as `erase_audit_subject` does for a uuid.

Arguments:
- actor: The id that the entries have as their actor, as text. If a person has a separate login, it is the login's id.
- log: A log owned by the caller. NULL means all of them.

Returns: Each log that had entries about the person, and their number.

Errors:
- 22004: `actor` is NULL.
- 42501: The caller does not own `log`. Or logs with erasable columns exist, and the caller owns none of them.
- 55000: The table is not an audit log, a log is under a legal hold with `on_hold = wait`, or a log failed and nothing
  was erased.

Example:
SELECT * FROM community_core.erase_audit_actor('7');
$$;
COMMENT ON FUNCTION stop_audit_changes(regclass) IS
$$Stops auditing a table and its partitions, and records that fact in the log.

Existing entries are retained. The call also removes the trigger in which `audit_tables` has stored a `skip`. The table
then stays skipped only in a database whose log has recorded that.

Arguments:
- target: An audited or skipped table owned by the caller.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, and has no stored `skip`.
- 42501: The caller does not own the table.

Example:
SELECT community_core.stop_audit_changes('customers');
SELECT count(*) AS features FROM community_core.attachments('customers');
$$;
COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
$$Erases the values of one row from its entries, and records the erasure in the hash chain.

The key, time and actor are retained. The commit also erases the entries that the transaction writes about the row after
the call, but not those of a new row with the same key. Delete or overwrite the row by then, because a later transaction
would log its values again.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- log: One log to erase from. NULL means the table's log and those that it used before, with a warning for any that
  another role owns.

Returns: The number of entries that were `erased`, and of those `kept` because they were written without the option
`erasable` of `audit_changes`.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, the key is invalid, or the log cannot erase records.
- 42501: The caller does not own the log.
- 55000: A log is under a legal hold with `on_hold = wait`. The commit raises this if it has more to erase, and the
  hold was placed after the call.

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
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
- dimensions: Up to 4 columns to group by. None may be named `subject`, `value` or `observed_at`. People with NULL in a
  dimension count only in wider groups, and a notice reports the column if there are at least k of them.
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
COMMENT ON FUNCTION create_bracket_view(text, regclass, text, text, text, numeric[], text[], integer) IS
$$Creates a view of group statistics for a small site, which depend only on the bracket of each person's value.

The view is not anonymous: a reader who compares its rows, or reads it repeatedly, can learn a person's bracket. It has the
dimensions, `contributors`, `average` and `median`, follows each write at once, and belongs to the table's owner. Readers
need only SELECT on it.

A repeated call replaces the view and keeps its grants. DROP VIEW removes it, and must precede a change of the dimensions or of
the types of the columns that it reads. The call warns of changed or inaccurate edges, of forced row-level security, and if a
benchmark or another bracket view publishes the same column.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the table.
- target: The table, which the caller must own.
- subject: The column with the person's id: a uuid, an integer or a string. It needs a unique index of its own.
- value: A stored column of an integer, float or numeric type. For an expression, add a stored generated column.
- consent: A boolean column or a leakproof condition, such as `agreed_at IS NOT NULL`. NULL means no.
- edges: 3 to 21 ascending numbers from -1e30 to 1e30. A bracket includes its lower edge, and the last one also its upper edge. A
  value beyond the edges counts in the nearest bracket. Each bracket of an integer column must contain three integers.
- dimensions: Up to 4 stored columns to group by, other than the value. None may be named `contributors`, `average` or
  `median`. NULL marks a total, so people with NULL in a dimension count only in wider groups.
- k: The minimum group size, at least `community_core.min_k`. `contributors` is rounded down to a multiple of it.

Returns: The number of people in each `state` that occurs: `included`, `beyond the edges`, `no consent`, `no value` or
`not eligible`. The statistics contain the first two.

Errors:
- 22004: An argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, the consent is not leakproof, or it or a dimension reads a
  virtual column.
- 42501: The caller does not own the table, or the view has another owner.
- 42703: A column does not exist, or the value is an expression.
- 42804: The subject, the value or the consent has the wrong type, or the value is a virtual column.
- 42809: The target is not a table.
- 42710, 42P07: The name belongs to another tenant's view, or to a relation that is not a bracket view.
- 42P16: The dimensions differ from those of the existing view.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 20) AS n;
SELECT * FROM community_core.create_bracket_view('pay', 'staff', 'id', 'salary', 'shares', '{30000,40000,50000,60000,80000}');
SELECT * FROM pay;
$$;
COMMENT ON FUNCTION benchmark_once(text, text[], integer, double precision, double precision, text) IS
$$Returns k-anonymous group statistics for a closed survey round or another one-off query.

Each group is returned with all of its consenting people, or hidden. Store the result, and never publish the same values
again. A notice lists the hidden groups with their reasons; do not show it to readers.

Arguments:
- source: A query that returns `subject` (an id of any sortable type), `value` (a number or a boolean), `consent` (a
  boolean), the dimensions, and optionally `series`, such as the question. It runs once, with the caller's privileges. Only
  rows with a value and a true consent are included, and a false consent excludes all rows of that person.
- dimensions: Up to 4 other columns of the source to group by. The groups of earlier dimensions take precedence. The
  call warns if the sizes of other groups hide a group of at least 10 times k people in a later dimension.
- k: The minimum group size, at least `community_core.min_k`. Even if that setting is lower, a group needs 3 people.
- minimum, maximum: The ends of a scale, which default to 0 and 1 for a boolean. A range disables the protection of
  dominant values, so give none for amounts.
- unanimous: `hide` or `show`, for groups whose members all give the same answer, or all but one.

Returns: The columns of `benchmark`. Averages have at least three significant digits, and quantiles at least two.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, a value is outside the range, a subject or series is NULL, or a person has several rows in one series.
- 42601: The source is not a query.
- 42703: The source lacks a column.
- 42804: The value or the consent has the wrong type.
- 53200: The answers do not fit into memory.

Example:
SELECT dimensions, contributors, average FROM community_core.benchmark_once(
    'SELECT n AS subject, 1 + n % 5 AS value, true AS consent, n % 2 AS team FROM generate_series(1, 14) AS n',
    dimensions => '{team}', minimum => 1, maximum => 5);
$$;
COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
$$Creates a benchmark from any query, or repairs or changes the benchmark of that name.

Changing the dimensions, the rounding or the category, or increasing k, excludes the published people for a cooldown of 30 days.
So does adding or removing the column `series`. The call warns if another benchmark or a bracket view publishes the same column.

A series that remains readable for more than 30 days can reveal the answers of people who leave. Publish closed survey
rounds with `benchmark_once` instead.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the consent table. Without a schema, the call refuses to replace a benchmark of another schema's tables, so
  each tenant needs its own side schema.
- source: A SELECT that returns `subject` (a uuid, an integer or a string), `value` (a number), `observed_at timestamptz`
  and a column for each dimension. The latest value of each subject is used. With a column `series`, such as a question,
  each series has values and statistics of its own, and rows without a series are ignored.
- dimensions: Up to 4 columns of the source to group by.
- consent_category: The category in the consent table or view.
- k: The minimum group size, at least `community_core.min_k`.
- consent: A table or view with `user_id`, `category text` and `enabled boolean`. A person consents who has a true
  `enabled` in the category, and no false one. Create a view `WITH (security_invoker)`, as the owner of its tables. NULL
  means `consent_preferences` in the benchmark's schema.
- watch: The tables of the source and of a consent view, as `{"table": "column with the person's id"}`. Without it, every refresh reads the
  whole source, and only a withdrawn consent takes effect before the next refresh. A change in an unlisted
  table takes effect at the first refresh of the next day.
- minimum, maximum: The range of the value. Statistics are rounded to steps of at most 1 % of it, and values outside it are excluded.
- band: The number of contributors is rounded down to a multiple of it. NULL means k.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid. Or the consent view reads no watched table, or is open to app roles without
  `security_invoker`.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the tables, or they and the consent view have different owners.
- 42601: The source is not a query.
- 42703: A column does not exist.
- 42804: A column has the wrong type.
- 42P01: A table does not exist.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
SELECT community_core.create_benchmark('public.overall',
    'SELECT user_id AS subject, score AS value, created_at AS observed_at FROM scores',
    watch => '{"scores": "user_id"}', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark('public.overall');
SELECT contributors, average FROM community_core.benchmark('public.overall');
$$;
COMMENT ON FUNCTION benchmark_accuracy(text, boolean) IS
$$Compares the published statistics of each group with the true ones, for the benchmark's owner.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source, including values outside the range. False uses the values of the last refresh, which is much
  faster. These are all within the range, and are rounded if there are more than 20,000 people.

Returns: `people` is the number who consent and have a value, and `covered` is the share of them that is published. The
published statistics of a hidden group are NULL. `is_far` marks a total or a group whose difference exceeds the tolerance
that the option `max_error` sets. Up to two outliers are ignored.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, people, published_average, is_far FROM community_core.benchmark_accuracy('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_changed() IS
'Trigger of create_benchmark. Errors: 39P01 invalid arguments, 53200 the ids of the changed people do not fit into memory.';
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It swaps the ids of existing rows where necessary, and warns that their direction is lost. It also warns about a missing
unique key, about columns whose names refer to one side of the pair, and about ids that are named like those of Django's
symmetrical many-to-many tables. The call and `status()` warn if the foreign keys of the two columns lead to no common column,
as with a buyer and a shop.

It sets both columns NOT NULL, unless the column's
foreign key is ON DELETE SET NULL or SET DEFAULT, or is deferrable without an action. If existing rows cause an error, its
hint contains a query that lists them. Calling it again repairs the trigger and the constraint.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- a, b: Two columns of the same sortable type.

Errors:
- 22004: A required argument is NULL.
- 23505: A pair exists in both orders and must be unique.
- 23514: A row pairs a person with themself.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The columns have different types.
- 42883: The type is not sortable.

Example:
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
INSERT INTO friendships VALUES (9, 4) RETURNING a, b;
$$;
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
$$Inserts a match exactly when two people have said yes to each other in the same scope.

The transaction that stores the second yes inserts the match. Until then, a yes can be withdrawn. The extension never
deletes a match. Choices that already exist are included. Each pair in which somebody says yes has a row in the internal
table `<choices>_mutual` (the side table), which only the owner can read.

Calling it again repairs the triggers, including after a rename. Like a migration that rewrites the choices, it also
creates the matches that the side table has not recorded, for example after a bulk load that bypassed the triggers.
Deleted matches do not return, unless the side table is lost or the ids have changed. The call never moves the side table.
To move it to another schema, call `drop_mutual_choice` first.

If the side table is in the same schema as the choices, PostgreSQL refuses to drop it separately. A dump does not preserve
this protection, so after a restore `doctor()` reports the table until `maintain()` or `protect_side_tables()` has run.
In a separate schema, only DROP with CASCADE can remove the side table. That raises a warning, and no matches are created
until you repeat this call.

The call and `status()` warn if the foreign keys of `chooser` and `target` lead to no common column, because equal ids of two
tables would make false matches.

A later choice fails with 23514 if a person chooses themself. Under REPEATABLE READ and SERIALIZABLE, it fails with
40001 if the other person chose at the same time.

Arguments:
- choices: An ordinary table owned by the caller, unique on (scope, chooser, target).
- scope: Columns of both tables that must be equal in the two choices, such as an event's id. Pass `'{}'` for none.
- chooser: The column of the person who chooses.
- target: The column of the chosen person.
- choice: A boolean column, in which true means yes.
- matches: A table of the same owner, unique on (scope, a, b). A CHECK, such as that of `create_canonical_pair`, must
  enforce a < b.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The column types are incompatible.
- 42P07: The name of the side table is taken.
- 42P16: A column is nullable.
- 55000: A constraint is missing, or `choices` has partitions or children.

Example:
SELECT community_core.create_mutual_choice('choices', '{event_id}', 'chooser', 'target', 'yes', 'matches');
INSERT INTO choices VALUES (1, 4, 9, true), (1, 9, 4, true), (1, 4, 7, true);
SELECT * FROM matches;
$$;
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
$$Rebuilds the internal side table of a mutual choice from the choices.

Call it if the side table is damaged. The event triggers call it after a change of types.

Arguments:
- choices: A table owned by the caller.
- make_matches: Also inserts the missing matches of pairs in which both people say yes, including deleted ones.

Returns: True if there was a side table.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.rebuild_mutual_choice('choices');
$$;
COMMENT ON FUNCTION retention_due(timestamptz, bigint) IS
$$Counts the rows that are past their retention period, for each retention policy of the caller's tables.

Arguments:
- now: The time used to decide which rows have expired.
- at_most: Stop counting at this number of rows. NULL counts all.

Errors:
- 22004: `now` is NULL.
- 2201W: `at_most` is negative.
- 40001: Under REPEATABLE READ, another transaction has rewritten a table.

Example:
SELECT table_name, policy, rows, oldest FROM community_core.retention_due();
$$;
COMMENT ON FUNCTION install_module(text, text, text) IS
$$Installs a module in a schema, or repairs it if it is installed already.

Everything happens in the caller's transaction. An existing table with the same name as one of the module's is adopted: it
keeps its rows, and roles that could use it keep their access to all rows. If any objects prevent the installation, a single
error lists them all. Each risk to your application raises a warning. `plan_module` previews both.

If an adopted table has columns of your own, the module gives app roles no access to it until you set its option
`module_access` to `on`. If such a table decides who has access and has rows, the module withholds all access from app
roles. Check the rows, then set the option to `trusted`, which keeps the table closed, or to `on`.

Arguments:
- module: `founders`, `forum`, `spaces`, `linkup` or `tenancy`.
- schema: The schema, which is created if it is missing. NULL means the module's name.
- part: For a module with parts, the last part wanted. NULL means the installed parts, or else all.

Returns: The schema.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.
- 23502, 23503, 23505, 23514: Stored rows violate a constraint of the module.
- 42501: Another role can create objects in the schema, or strangers could read the addresses that `tenancy` copies into `profiles`.
- 42710, 42804, 42809: Existing objects conflict with the module's.
- 55000: The schema contains another module, or schema `auth` lacks something that the module needs.

Example:
SELECT community_core.install_module('founders', schema => 'tenant_a');
$$;
COMMENT ON FUNCTION plan_module(text, text, text) IS
$$Performs a dry run of `install_module`: lists what it would add, replace, overwrite or omit, and what would prevent it.

It reads the tables that would be adopted. It installs the module in a scratch schema and rolls that back, so it cannot
run on a standby.

Arguments:
- module, schema, part: As for `install_module`.

Returns: One row for each object. `effect` is `stop` for an obstacle, `warn` for a danger to the application, `overwrite` for
stored values that change, `omit` for a policy or grant that would expose your own columns or rely on unconfirmed rows,
`replace` or `add`.
`kind`, `relation` and `name` identify the object as in `verify_module`. A new table has a single row, which also covers
the objects that belong to it.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.

Example:
CREATE SCHEMA app;
CREATE TABLE app.cohorts (id integer PRIMARY KEY);
SELECT effect, detail FROM community_core.plan_module('founders', 'app') WHERE effect = 'stop';
$$;
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
DO $$
DECLARE
    -- Granted to anon, authenticated and service_role.
    for_app_roles CONSTANT text[] := ARRAY[
        -- The current user, and the helpers of policies.
        'request_claims', 'request_user', 'is_service', 'is_anonymous_guest', 'memoized', 'refuse', 'refuse_other_person',
        -- Benchmarks. benchmark_position trusts the claim sub, which any role can set, so PUBLIC must not get it.
        'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'k_anonymous_count', 'k_anonymous_avg', 'k_anonymous_percentile',
        -- Audit logs and undo.
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording',
        'undo_transaction', 'undo_changes', 'restore_row', 'json_changes',
        -- Personal data.
        'export_person', 'export_person_as_text',
        -- Input, search and keys.
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt', 'canonical_pair', 'uuid_v7',
        -- The modules.
        'linkup_setting', 'linkup_document_fault', 'forum_setting', 'spaces_setting'
    ];
    -- Granted to PUBLIC, and thus to an application's own roles.
    for_every_role CONSTANT text[] := ARRAY[
        -- These act with the caller's privileges on the audit log and the audited table.
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording',
        'undo_transaction', 'undo_changes', 'restore_row',
        -- These check SELECT on the benchmark's view, and return only statistics of groups.
        'benchmark', 'benchmark_coverage', 'benchmark_shares',
        -- A bracket view calls this as its reader. It reads only the caller's own claims.
        'is_anonymous_guest',
        -- These read only their arguments. Indexes call search_vector as the role that writes the row.
        'json_changes', 'search_vector'
    ];
    routine regprocedure;
    routine_name text;
BEGIN
    FOR routine, routine_name IN
        SELECT p.oid, p.proname FROM pg_catalog.pg_proc p
        JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
        JOIN pg_catalog.pg_depend d ON d.classid = 'pg_catalog.pg_proc'::regclass AND d.objid = p.oid
        JOIN pg_catalog.pg_extension e
             ON d.refclassid = 'pg_catalog.pg_extension'::regclass AND d.refobjid = e.oid
        LEFT JOIN pg_catalog.pg_init_privs i ON i.classoid = d.classid AND i.objoid = p.oid
        WHERE e.extname = 'community_core' AND n.nspname = '@extschema@'
          -- An update skips the functions that an earlier release granted, so that a DBA's
          -- revocations stay. pg_init_privs still shows such a grant after it was revoked.
          AND NOT EXISTS (SELECT FROM pg_catalog.aclexplode(p.proacl || i.initprivs) g
                          WHERE g.grantee = 'pg_database_owner'::regrole)
    LOOP
        EXECUTE pg_catalog.format('REVOKE EXECUTE ON ROUTINE %s FROM PUBLIC, anon, authenticated, service_role', routine);
        EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO pg_database_owner', routine);
        IF routine_name = ANY (for_app_roles) THEN
            EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO anon, authenticated, service_role', routine);
        END IF;
        IF routine_name = ANY (for_every_role) THEN
            EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO PUBLIC', routine);
        END IF;
    END LOOP;

    -- Every role may use the schema. This grant is also made only once.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace n
                   LEFT JOIN pg_catalog.pg_init_privs i ON i.classoid = n.tableoid AND i.objoid = n.oid
                   CROSS JOIN pg_catalog.aclexplode(n.nspacl || i.initprivs) g
                   WHERE n.nspname = '@extschema@' AND g.grantee = 'pg_database_owner'::regrole) THEN
        GRANT USAGE ON SCHEMA @extschema@ TO pg_database_owner, anon, authenticated, service_role, PUBLIC;
    END IF;
END
$$;
SELECT @extschema@.upgrade_modules();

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
key, it is audited, but its entries are not erasable. A table that Citus manages is skipped even if you list it. A listed
table that appears to store secrets is audited too, and its note says so.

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
  fill a column such as `tenant_id` that was added to the log, unless `exclude` has a column of that table.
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
  A listed table is an audit log.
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
COMMENT ON FUNCTION audit_feed(regclass, text, text, text, text, timestamptz, text, text, integer) IS
$$Lists the changes in an audited table or in a whole log, newest first.

It reads the log with the caller's grants and policies. The order is that in which the entries were written. If a trigger
writes the same row again, its entry can be the older one; `audit_history` orders such changes by their values.

The default log has indexes for paging through the whole log, for `key`, for `since`, for `context`,
and for a table's deleted rows. `status()` offers the last two to a large log that lacks them. Each other filter reads the log
backwards until the page is full. For a rare value in a large log, create the matching index: `(table_name, id)` for one
table, `(actor_id, id)`, `(operation, id)` or `(transaction_id, id)`. A row with many entries needs
`(record_id, table_name, id)`.

The index for `context` contains a hash, which a reader who is subject to row-level security cannot use. For such a log,
`status()` offers an index on contexts of up to 1000 bytes.

A log whose primary key is not a number is ordered by its timestamp column. It needs an index that begins with that
column, and entries without a timestamp are omitted.

Arguments:
- target: An audited table, or a log. A log also lists the tables that were dropped or are no longer audited.
- key: A row's primary key as text, or a JSON array for a composite key. It needs a table as `target`.
- actor, context, transaction_id: Return only entries with exactly this value. An actor's uuid may be in upper case. An
  empty string raises a warning; pass NULL to disable the filter.
- operation: `INSERT`, `UPDATE`, `DELETE` or `TRUNCATE`.
- since: Return only entries whose `changed_at` is this time or later.
- before: The last `entry` of the previous page.
- page_size: The number of rows. NULL means all. An entry is never split, so a bulk entry can make a page longer.

Returns: One row for each change of a row, and one for each TRUNCATE. `changed_at` is the start of the transaction.
`version_at` is the time of its last entry, from which `audit_row_at` and `audit_table_at` show the change. `table_name` is the
current name, qualified and quoted. `changes` has `[old, new]` for each changed column, under the name that the column had
then. An INSERT gives `[null, new]` and a DELETE `[old, null]` for all columns. An erased entry has NULL.

Errors:
- 22004: `target` is NULL.
- 22023: The table is a partition or is not audited, an argument is invalid, or the log has no column for a filter.
- 42501: The caller lacks SELECT on the log, or USAGE on its schema.
- 55000: No index orders the log.

Example:
SELECT table_name, key, operation, changes FROM community_core.audit_feed('audit_log', page_size => 2);
$$;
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
ALTER EVENT TRIGGER community_core_before_drop_extension ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_drop_extension ENABLE ALWAYS;
COMMENT ON SEQUENCE @extschema@.last_value_keeper IS
'Holds the value of lastval() for a session after a feature has used another sequence, such as that of an audit log.';
COMMENT ON FUNCTION revert_changes(regclass, text, text, boolean, text[]) IS
$$Reverts a request or a transaction, keeps all later changes, and reports what stays.

It decides each value alone, and each key of a `jsonb` object. An id stays together with its type column, its content type, and
copies such as `author_name`. An UPDATE omits only the columns of a constraint that it would violate. A restored row gets NULL for
a missing parent only under ON DELETE SET NULL. If a row is not removed or not restored, neither are its children.
A column without a foreign key counts as one if the personal data map declares it, or its name or type column suggests a table, the log shows that the reference
was written or its parent deleted since the request began, and the log's option `ignore_references` does not list it.
One warning lists the undeclared columns that make something stay.
A partial revert raises a warning. Privileges, rollups, bookkeeping columns and the other warnings are as in `undo_transaction`.

Arguments:
- target: The table that the request was about. If none of a transaction's changes to it can be reverted, the whole
  transaction stays, and the same holds for the whole call. If rows were inserted or deleted there, only these count. Its inserted
  rows and their descendants are removed even if another parent of theirs stays, such as a tag or a parent page. Pass the audit log to disable
  these rules.
- entry: An `entry` of `audit_feed` or `audit_history`, which selects its transaction, or a list such as `'{7,8,12}'`, whose
  transactions are reverted as one request. Pass either `entry` or `context`.
- context: A value of `community_core.audit_context`. Its transactions are reverted in all tables of the log, newest first.
- dry_run: If true, the call writes, rolls back, and returns the same result as a real call. It needs no confirmation.
  If nothing is left to revert, it raises the real call's error as a warning. It also checks deferred constraints, and raises
  the error with which the commit would fail.
- confirm: Must contain each value of the result's column `confirm_with`. An item that is not needed is ignored.
  An item such as `set null pages.updated_by_id` treats that key as ON DELETE SET NULL, also in a dry run.

Returns: For each changed row and transaction, a line for each reason why something stays, and a line for what is written. What
stays comes first. `action` is `restore`, `remove` or `update`, and `columns` lists the columns that the line is about.
`outcome` is `reverted`, `partly reverted`, `already reverted`, `changed since`, `deleted since`, `value taken`,
`still referenced`, `parent missing`, `check violated`, `erased`, `erasure waiting`, `consent`, `person`, `not audited`, `stays with parent` or
`stays with transaction`. Later releases may add values. `later_entry`, `later_actor` and `later_context` describe the last
entry that is responsible, as far as the caller may select it from the log. `confirm_with` is `partial` if the line's change
stays, a count such as `11 consents` or `1 consent` if it restores a consent, or `tree public.pages` if that tree breaks.

Errors:
- 22001: An argument is too long.
- 22004: `target`, `dry_run`, `confirm` or one of its elements is NULL.
- 22023: The call has both `entry` and `context`, or neither. The entry or context is unknown, or the request did not change
  `target`. A list of entries is empty or malformed. An item of `confirm` is not a confirmation, or its column is no nullable key.
- 23514: The restored rows would violate a CHECK constraint on a rollup.
- 40001: A concurrent transaction has erased an entry of the request. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the request.
- 55000: A confirmation is missing. Something stays, and nothing else is left to revert. The context shares a transaction with
  another context. A consent would be restored, and the caller does not own its table, or a rollup or trigger restores it. The
  errors of `undo_transaction` that have no outcome apply too, such as those for a value that the log lacks.

Example:
SET community_core.audit_context = 'request 5f2c';
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
RESET community_core.audit_context;
SELECT table_name, key, action, outcome
FROM community_core.revert_changes('customers', context => 'request 5f2c');
$$;
COMMENT ON FUNCTION undo_transaction(regclass, text) IS
$$Undoes the changes that one transaction made to the tables of an audit log.

It reverts the net change of each row, with the caller's privileges and under row-level security, and changes everything or
nothing. Its writes are audited, so an undo can be undone. Their context is `undo of entry <entry>`, unless the session has
set one. To preview an undo, roll it back. If later changes conflict with it, the error lists them, and `revert_changes` can
revert the other changes.

Rollups and generated columns are recomputed, and identity keys get their former values. A rollup that a CHECK constraint reads
is applied once, after all writes. Bookkeeping columns, such as
`updated_at` and `lock_version`, never cause a conflict, and each UPDATE increases `lock_version`. In a restored row, a column that was added since gets the value that
its migration gave to the other rows. The rows of a deleted and erased person are excluded, as are the rows that reference them.

A warning counts the excluded rows. Other warnings report columns that may not be restored exactly, unaudited tables that
reference a restored row, secrets that remain unchanged in updated rows, and other logs with entries of the transaction.
It also warns if it keeps matches that the transaction created, or reverts a person's own change to a column that their consent reads.
Further warnings report a restored `oid`, whose large object may be gone, and a tree that was already inconsistent.
An undo does not repeat data migrations, so it warns about added columns that get their initial value, and about dropped columns
that the transaction had changed. It also warns if a trigger sets a column such as `paid_at`, and if a later transaction wrote
the same values again.

Arguments:
- target: An audited table. The caller needs SELECT on its log, and the privileges for each write on each table.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. It is not the key of a row.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied. A table without
a primary key has a NULL `key`. If the current transaction has already undone this transaction, there are no rows.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, or has no such entry.
- 23502: A deleted row has no value for a NOT NULL column. Any other constraint raises its usual error.
- 40001: A concurrent transaction has erased one of the entries. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the transaction.
- 54000: The undo would need more than 4 GB of memory.
- 55000: A column to write has changed since, a primary key is in use, newer rows reference a row to delete, or a trigger
  changed a written value. The undo would restore a consent to group statistics, or a yes in a mutual choice, or would break
  a tree. `revert_changes` and `undo_changes` accept a confirmation for these, unless a rollup or a trigger restores the consent.
  The undo would overwrite a later withdrawal. The entry was erased,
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
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
$$Makes columns read-only for clients, while still allowing clients such as ORMs to send whole rows.

Calling it again replaces the lists, and a call without lists removes the protection. Roles with the owner's privileges,
superusers included, can write every column. On a module's table, a warning lists the module's columns that lose their protection.

A primary key of one column keeps its value on UPDATE without being listed, so an upsert by another unique key can send
it. A generated column may be listed; PostgreSQL itself keeps clients from writing it.

On a partitioned table, that table's owner is exempt, and a row keeps its values when it moves to another partition.

The call warns if one of your triggers fires before the protection and mentions a protected column. It also warns if
a `maintained` or `server` column of a unique key has a volatile default, because an upsert on it inserts a duplicate.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- maintained: Columns that only the owner writes, such as counters. An INSERT gets the default and an UPDATE keeps the
  value, without an error.
- immutable: Columns that cannot be changed after the INSERT. A change raises an error.
- server: Columns that `service_role` writes. For other roles, they behave like `maintained` columns.
- initial: Columns that start at their default, except for `service_role`, and may change later.
- functions: An object that maps columns to the calls that change them. `service_role` may change them directly; other roles
  get an error whose hint suggests that call. A client's new row must have the default. If a trigger chooses the first
  value, list the column in `server` too. An upsert may send the default, which is ignored.

Errors:
- 22004: A required argument is NULL.
- 22023: A column is listed twice.
- 42501: The caller does not own the table.
- 42703: A column does not exist.

Example:
SELECT community_core.protect_columns('posts', maintained => '{like_count}', immutable => '{author_id}');
SET ROLE authenticated;
UPDATE posts SET title = 'Peas', like_count = 1000 WHERE id = 1 RETURNING title, like_count;
$$;
COMMENT ON FUNCTION declare_rows(regclass, text, text) IS
$$Answers the question of `doctor()` whether the rows of a table are a person's.

The call derives the arguments of `declare_personal_data` from the schema: `holds`, the `condition` of a polymorphic
key, and the columns that look like secrets, which are not exported. It also stores the defaults of the table's other
open keys, so that only a later key raises a question. A second answer for a column replaces the first.

Arguments:
- target: A table of the caller.
- column_name: The column that leads to the person, directly or through a parent row. Or a foreign key that references
  the table, such as `public.orders.address_id` for `addresses`. Or a column with personal values, such as `signature`.
- answer: `own` exports the rows, and erases their log entries with the person. `shared` exports them too, but erases only
  the entries of deleted rows, and those with former values of personal columns. `no` exports nothing, and erases at
  most what the column's default does, which is nothing without a foreign key. For a referencing key, `no` declares
  that the table has nobody's rows.
  `personal` is for a column that is no key: its former values are erased from the log with the row's person, even if
  the row stays. For such a column, `no` declares that it is not personal, even if a removal overwrites it.

Errors:
- 22004: An argument is NULL.
- 22023: The answer is unknown, the column cannot lead to a person, or the answer for a key is `personal`.
- 42501: The caller does not own the table, or that of the referencing key.
- 42703: The column or key does not exist.
- 42809: The relation is not a table.

Example:
SELECT community_core.declare_rows('notes', 'member_id', 'shared');
SELECT exported, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION erase_person(regclass, text) IS
$$Erases a person's values from the audit logs, without deleting the person's row.

Call it in the transaction that anonymizes the account, or afterwards. If that transaction writes more entries, its
commit repeats the erasure. The updates of later transactions are never erased automatically. A repeated call
within 30 days erases them, also in rows that have lost their key by SET NULL and have no new owner. The option
`erase_after` delays neither this call, nor a deletion of the person in the next 30 days.

In rows that outlive the person, the call erases the entries with former values of personal columns. If the table has the
option `is_actor`, it also erases the person as the actor.

The call changes none of your tables, and applies only to tables
that are audited as erasable. If more of the person's rows are deleted in the next 30 days, `maintain()` erases their
entries within a day. A role with EXECUTE on this function can erase every person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.

Returns: For each table, the numbers of erased and of retained log entries. Entries are kept if they are not
erasable, or belong to a live row that is shared, even if its key is NULL by now, or to a live child that is not exported.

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
COMMENT ON FUNCTION repeat_erasures() IS
'Internal. Runs the erasures whose deadline has passed, and erases the rows of recently erased people that were deleted since.';
COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
$$Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, with one entry for each row that changed.

For an application's tables, call `audit_tables`, which has better defaults. Use this function to specify a custom mapping,
or to change the settings of one table's audit triggers (its recording).

Entries are written with the privileges of the table's owner. An UPDATE that changes only excluded columns is not logged.
A value larger than 1,000,000 bytes is logged as its SHA-256 hash and its length. Virtual columns are not logged.

Calling it again with `log` replaces `mapping` and `exclude`. Without `log`, an empty `mapping` or `exclude` leaves that
setting unchanged. Removing an exclusion raises a warning. Adding one also does if the table has entries, because they
retain the column's values. After `stop_audit_changes`, this call does not restore the former exclusions.

Arguments:
- target: A table owned by the caller. Its owner needs INSERT on the log. Its partitions are audited too.
  For a partition or an inheritance child, the call warns that writes through its parent are not logged.
- log: A log made by `create_audit_log`. NULL means the table's current log, or else `audit_log` in its schema, which is
  created if it is missing. The setting `community_core.side_schema` specifies another schema for a new log.
- mapping: An object that maps log columns to their contents: `operation`, `table`, `schema`, `old`, `new`, `old.changed`,
  `new.changed`, `user`, `role`, `key`, `old.key`, `transaction`, `context`, `row.<column>` or `default.<text>`. NULL or
  `{}` chooses each column's contents by its name. Any other mapping must list every column to fill.
- exclude: Columns to exclude from the log.
- erasable: Lets `erase_audit_record` erase the entries of one row. NULL keeps the current setting, initially false.
  An entry that was written without it can never be erased. If the table contains rows of declared people, this call and
  `status()` warn until you pass true or false.

Errors:
- 22004: `target` or `exclude` is NULL.
- 22023: The mapping is invalid, or the table is an audit log or one of its internal tables.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 55000: The table is not an audit log.

Example:
SELECT community_core.audit_changes('accounts', exclude => '{password_hash}');
INSERT INTO accounts VALUES (1, 'ada', 'secret');
SELECT operation, new_data FROM audit_log WHERE table_name = 'accounts';
$$;
COMMENT ON FUNCTION audit_history(regclass, text, regclass) IS
$$Lists the recorded changes of one row, oldest first.

It reads the log with the caller's grants and policies.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- log: The log. It is required only if the table is no longer audited.

Returns: One row for each change. A column that the log does not record is NULL.

Errors:
- 22004: `target` or `key` is NULL.
- 22023: The table is a partition or is not audited, or the key is invalid.
- 42501: The caller lacks SELECT on the log.

Example:
SELECT operation, changed_columns, new_data FROM community_core.audit_history('customers', '42');
$$;
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It warns if unaudited changes (a gap) may have occurred between that time and the entry that it uses, or if entries that
it needs may have been pruned.

The result has the columns that existed at that time. A column that appears in no entry is read from the current row,
provided that the caller can read all rows of the table and the log. If that is not possible either, as after a TRUNCATE or
for a column that has since been dropped, the column is omitted with a warning.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- at: The point in time. Pass an entry's `changed_at` (the start of its transaction) to get the row before that change, or
  its `version_at` from `audit_feed` to get the row afterwards.
- log: The log. It is required only if the table is no longer audited.

Returns: The row, or NULL if it did not exist then, was erased, or has no entry that the caller may read. NULL if `key` is NULL.

Errors:
- 22004: `target` or `at` is NULL.
- 22023: The table is a partition or is not audited, or the key is invalid.
- 42501: The caller lacks SELECT on the log, or row-level security hides some of the row's entries.
- 55000: The entries contain only changed columns, and neither a complete entry nor the current row supplies the others.
  Or a transaction changed a value and changed it back, and a TRUNCATE has removed the row that showed the order.

Example:
SELECT community_core.audit_row_at('customers', '42', now());
$$;
COMMENT ON FUNCTION audit_table_at(regclass, timestamptz) IS
$$Returns the rows that an audited table had at a given time, including rows created before auditing began.

It starts from the current rows and reverses the later changes. Each row has the columns that existed at that time, except
for excluded columns. Columns that have since been dropped, and rows whose history was erased, are omitted with a warning.

Arguments:
- target: An audited table with a primary key.
- at: The time.

Returns: One object for each row, in no particular order.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is a partition, is not audited or has no key, or its log lacks the times or the old rows.
- 40001: Another transaction rewrote the table or the log after this one took its snapshot.
- 42501: The caller lacks SELECT on the table or the log, or row-level security filters one of them.
- 55000: The time is before the start of auditing, an unaudited change (a gap), a TRUNCATE, the pruning of entries, or a rename
  by which the table replaced another.

Example:
SELECT * FROM community_core.audit_table_at('customers', now());
$$;
COMMENT ON FUNCTION verify_recording(regclass) IS
$$Lists the rows of an audited table that differ from their latest entry, or whose deletion was not logged.

It compares the columns that exist in both the row and the entry, and skips rows without entries. A missing row is not
reported if a TRUNCATE, pruning or an erasure explains it, or if it is within the bounds of a detached or dropped partition.
If those bounds were not logged, or the partition was removed before auditing last started, all missing rows whose latest
entry predates the removal are ignored. The bounds are used only if the log's owner has the privileges of the table's owner.

Arguments:
- target: An audited table with a primary key.

Returns: The row's `key`, the key of its latest `entry`, and the `columns` that differ. If the row is gone, or that
entry removed it, these are all columns.

Errors:
- 22004: `target` is NULL.
- 22023: The table is a partition, is not audited or has no key, or its log lacks the new rows.
- 42501: The caller lacks SELECT on the table or the log, or row-level security filters one of them.

Example:
SET session_replication_role = replica;
UPDATE customers SET plan = 'free' WHERE id = 42;
SELECT key, columns FROM community_core.verify_recording('customers');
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
- 22023: The table is a partition or is not audited, the key is invalid, or the log cannot erase records.
- 42501: The caller does not own the log.
- 55000: A log is under a legal hold with `on_hold = wait`. The commit raises this if it has more to erase, and the
  hold was placed after the call.

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
$$;
COMMENT ON FUNCTION benchmark_table(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean) IS
$$Creates and refreshes a benchmark, a view of k-anonymous group statistics, from a table or view with one row per person.

A repeated call changes the benchmark, as with `create_benchmark`. The call warns of inaccurate or missing statistics. It blocks writes to
the table until the transaction ends.

For a view, the call creates triggers on each table whose rows it can trace to one person, by the person's id or through one unique key. It
refuses the view if another table can end a consent or remove a person's row. Such a table may supply the value or a dimension, and a notice
reports that it is read only once a day. A later error in the view fails no write, but hides the benchmark until a refresh succeeds.
The call warns of a subquery that groups by another key than the person's id, because each write would read its whole table.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the table.
- target: The table or view, which the caller must own. A view and all relations that it reads must have one owner.
- subject: The column with the person's id: a uuid, an integer or a string. In a table, it needs a unique index of its own.
- value: A column, or an expression over the row, that gives a number or a boolean. It runs as the table's owner.
  Each divisor that is not a constant is wrapped in `NULLIF(divisor, 0)`, so that a division by zero gives NULL.
- consent: A boolean column or expression, which is treated in the same way. NULL means no.
- dimensions: Up to 4 columns to group by. None may be named `subject`, `value` or `observed_at`. People with NULL in a
  dimension count only in wider groups, and a notice reports the column if there are at least k of them.
- k: The minimum group size, at least `community_core.min_k`.
- minimum, maximum: The range of the value, which defaults to 0 and 1 for a boolean. Statistics are rounded to steps of at
  most 1 % of the range, and values outside it are excluded.
- dry_run: Changes nothing and blocks no writer, but requires a read-write transaction. The call returns the states after
  all cooldowns. It warns if the real call would start a 30-day cooldown, and reports if former values would stay published.

Returns: The number of people in each `state` that occurs: `included`, `no consent`, `no value`, `outside the range`,
`waiting`, `in cooldown`, `equal or dominant values` or `not eligible`.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, or an expression may read other rows. Or the view could miss a
  withdrawal, has several rows for one person, or lacks `security_invoker` although `anon` or `authenticated` may use it.
- 2BP01: The dimensions change while a view reads the benchmark.
- 40001: Under REPEATABLE READ, people or consents have changed since the snapshot.
- 42501: The caller does not own the target, or the view reads a relation of another owner.
- 42703: A column does not exist.
- 42804: The subject, the value or the consent has the wrong type.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 20) AS n;
SELECT * FROM community_core.benchmark_table('pay', 'staff', 'id', 'salary', 'shares');
$$;
COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
$$Creates a benchmark from any query, or repairs or changes the benchmark of that name.

Changing the dimensions, the rounding or the category, or increasing k, excludes the published people for a cooldown of 30 days.
So does adding or removing the column `series`, or a subject with other ids. After a change of the value, the former values can stay
published for a month or longer. The call warns if another benchmark or a bracket view publishes the same column.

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
- 40001: Under REPEATABLE READ, people or consents have changed since the snapshot.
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
COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
$$Brings a benchmark up to date with the changes since the last refresh.

It reports how many people are in several groups or have several rows with the same latest time, if there are any.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source again, and warns of inaccurate or missing statistics. The first refresh of each day (UTC) reads the whole source
  automatically if the consent is a view, or if the source uses the clock, a function that is not immutable, or a table that is
  missing from `watch`. For such a source, so does a refresh that finds a new series or doubles the number of people.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone. If the target of `benchmark_table` is a view, a refresh that fails also returns false with a warning, and hides the benchmark.
Any other benchmark raises the error, and `maintain()` hides it once no refresh has succeeded for a day.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
$$Creates a policy that deletes, clears, anonymizes or summarizes rows after a retention period.

Calling it again with the same name changes the policy. It warns if that changes the condition or the columns,
and if `keep` is under an hour.

Arguments:
- target: An ordinary or partitioned table owned by the caller that is not an audit log.
- age_column: A column of type timestamptz, timestamp (read as UTC) or date. Rows in which it is NULL never expire.
- keep: The retention period.
- action: `delete`, `null`, `anonymize` or `summarize`.
- columns: For `null`, a list of columns. For `anonymize`, an object that maps columns to SQL expressions. For `summarize`,
  an object that maps columns of `summary` to SQL expressions: count, sum, min and max are accumulated, and the others are
  the unique key.
- summary: The table that `summarize` writes.
- condition: An SQL condition that a row must also meet. Names in expressions are resolved by this call.
- log: The audit log, in the table's schema, that records each batch. It is created if it is missing.
- name: The policy's name, 1 to 53 bytes long and unique within the table. NULL means `<action>_<age_column>`.

Returns: The policy's name.

Errors:
- 22004: A required argument is NULL.
- 22023: The combination of arguments is invalid. Or an `anonymize` expression such as `now()` would rewrite the rows in every
  run: it reads the current time but not its own column, and the policy writes neither its age column nor one of its condition.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The age column has an unsupported type.
- 42809: The relation is not a table.
- 55000: The table is an audit log.

Example:
SELECT community_core.create_retention_policy('messages', 'created_at', '90 days', 'null', '["body"]');
$$;
COMMENT ON FUNCTION install_module(text, text, text) IS
$$Installs a module in a schema, or repairs it if it is installed already.

Everything happens in the caller's transaction. An existing table with the same name as one of the module's is adopted: it
keeps its rows, and roles that could use it keep their access to all rows. If any objects prevent the installation, a single
error lists them all. Each risk to your application raises a warning. `plan_module` previews both.

If an adopted table has columns of your own, or grants on single columns for app roles, the module gives app roles no access
to it until you set its option `module_access` to `on`. If a table with your own columns decides who has access and has rows,
the module withholds all access from app roles. Check the rows, then set the option to `trusted`, which keeps the table closed, or to `on`.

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
the objects that belong to it. A `schema grant` is the USAGE that a role gets on an existing schema.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.

Example:
CREATE SCHEMA app;
CREATE TABLE app.cohorts (id integer PRIMARY KEY);
SELECT effect, detail FROM community_core.plan_module('founders', 'app') WHERE effect = 'stop';
$$;
COMMENT ON FUNCTION remove_module(text, boolean, text) IS
$$Removes the triggers, policies, views and functions of a module, and on request its tables.

Adopted tables are left as they were before the installation, but keep row-level security if you have since added a grant
or a policy, or changed a policy. Other tables lose the defaults, CHECK constraints and indexes
that call a function of the module or the extension, so that they work without either. Their new ids are then random. A
notice lists what is dropped.

Removing a part preserves your changes to the other parts, as an upgrade does. Without `drop_data`, the call does nothing
for a module that is already removed.

Arguments:
- schema: A schema that contains a module.
- drop_data: Also drops the tables, and the schema if it is then empty. Otherwise the tables are retained, and app roles see
  none of their rows. NULL is false.
- part: Removes only this part, which must be the last installed one. NULL means the whole module.

Errors:
- 22004: `schema` is NULL.
- 22023: The module has no such part.
- 2BP01: Other modules or parts need it, or your own objects do, such as a policy that calls one of its functions.
- 42704: The module or part is not installed there.
- 55000: `drop_data` would drop an audit log under a legal hold, or a table that lacks the module's columns and may be your own.

Example:
SELECT community_core.remove_module('tenant_b', drop_data => true);
SELECT to_regnamespace('tenant_b');
$$;
COMMENT ON FUNCTION migrate_modules() IS
$$Upgrades every installed module to this version of the extension, and records its new definition.

It changes only what the release changed. Privileges, policies, defaults and feature settings that you customized are
preserved. A warning reports each object that both you and the release have changed. Work that grows with the amount of
data is left for `catch_up()`.

In a copy of a template, the modules can belong to a role other than the database owner. A superuser's call then first
transfers them to the database owner, together with your own objects in their schemas. None of their code runs as a
superuser. Nothing is transferred if the database owner is a superuser.

Returns: One row for each module. A module that fails is left unchanged, and its row has the error and its hint.

Errors:
- 55P03: A table could not be locked within `lock_timeout`, and nothing has changed.

Example:
SELECT module, schema, error FROM community_core.migrate_modules();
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
        'revert_changes', 'undo_transaction', 'undo_changes', 'restore_row', 'json_changes',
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
        'revert_changes', 'undo_transaction', 'undo_changes', 'restore_row',
        -- These check SELECT on the benchmark's view, and return only statistics of groups.
        'benchmark', 'benchmark_coverage', 'benchmark_shares',
        -- A bracket view calls this as its reader. It reads only the caller's own claims.
        'is_anonymous_guest',
        -- These read only their arguments. Indexes call search_vector as the role that writes the row.
        'json_changes', 'search_vector', 'search_query', 'search_excerpt'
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

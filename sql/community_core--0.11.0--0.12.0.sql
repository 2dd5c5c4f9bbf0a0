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
COMMENT ON FUNCTION revert_changes(regclass, text, text, boolean, text[]) IS
$$Reverts a request or a transaction, keeps all later changes, and reports what stays.

It decides each value alone, and each key of a `jsonb` object. A column that ends in `id` stays together with the columns that
begin with the same word. An UPDATE omits only the columns of a constraint that it would violate. A restored row gets NULL for
a missing parent only under ON DELETE SET NULL. If a row is not removed or not restored, neither are its children.
A column without a foreign key counts as one if its name or its type column suggests a table, the log shows that the reference
was written or its parent deleted since the request began, and the log's option `ignore_references` does not list it.
A warning reports each such column that makes something stay.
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
  If nothing is left to revert, it raises the real call's error as a warning.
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
COMMENT ON FUNCTION undo_changes(regclass, text, text, text[], text[]) IS
$$Undoes a transaction or a whole request, and can keep later values in the columns, rows and tables that you specify.

It follows the rules of `undo_transaction`. The DETAIL of a conflict lists all conflicts of that transaction. Its last line is
`Arguments for undo_changes: ` and a JSON object with the arrays `keep_later` and `skip` that resolve them. A total that keeps its
later value does not reflect the undo, so recount it. Each warning appears once in a call. It warns if a column stays although
it has not changed, or if rows stay while others are undone. `revert_changes` needs no list of columns, and is usually easier.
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
  unless it has ON DELETE CASCADE, a legal hold defers erasures, or an erasure is overdue.
  A row that was edited since is never deleted.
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
- 40001: A concurrent transaction has erased one of the entries. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides the row or one of its entries.
- 42703: `overrides` specifies an unknown column.
- 55000: The version was erased, belongs to another row of a person whose erasure is waiting, precedes unaudited changes, or lacks a required value. A trigger changed a written value. The
  call would restore a consent to group statistics, or a yes in a mutual choice. The table belongs to a module.
  The write would break a tree, and `overrides` has neither `lft` nor `path`.

Example:
SELECT community_core.restore_row('customers', '42',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'INSERT'));
$$;
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

The caller must own both tables. Clients that write to the child need no privileges on the parent. A notice reports how
many stored values were replaced. Call the function again to repair or change the rollup.

It warns about a missing index, another trigger that writes the column, and a function used by the parent that needs a search
path. It also warns if the column has a unique index, has a foreign key that can block or cascade a deletion, or is an
integer column that stores an average. Finally, it warns if rollups form a cycle of tables, if the parent's rollups
differ in `at_commit`, or if a literal such as `'now'` or `'today'` becomes a fixed time.

Two more warnings are repeated by `status()` until the next call for the column: the first rollup of a count or sum has
removed more than half of the column's total, or the primary key was assumed as `parent_key` and may be the wrong key.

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
  To copy a value from a referenced row, pass that row's table as the child, and both keys. `parent_key` need not be unique
  for `min`, `max`, `first` and `last`, if `child_key` is unique, and the parent has a primary key that is not deferrable
  and excludes the column. Such a copy compares the keys under the collation of `child_key`.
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
- 42830: The tables do not have exactly one foreign key, or the parent's key is ambiguous, or it is not unique and the
  rollup cannot copy a value.
- 42P01: An expression refers to another table.
- 42P17: An expression is not immutable, or has a subquery.
- 55P03: Concurrent transactions kept the tables from being free together.

Example:
SELECT community_core.create_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
INSERT INTO replies VALUES (3, 2, 7, '2026-02-01');
SELECT id, last_reply_at FROM topics ORDER BY id;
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
  most what the column's default does. For a referencing key, `no` declares that the table has nobody's rows.
  `personal` is for a column that is no key: its former values are erased from the log with the row's person, even if
  the row stays. For such a column, `no` declares that its type or name does not make it personal.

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
commit repeats the erasure. The updates of later transactions are never erased automatically. The option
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
COMMENT ON FUNCTION verify_erasure(regclass, text, text[]) IS
$$Searches all tables and audit logs for what is left of a person.

It searches for the id in the columns of the personal data map, and in columns with similar names. It uses the caller's
privileges, and warns about each table that the caller cannot read or that row-level security filters. A table's owner
sees all its rows, even under FORCE ROW LEVEL SECURITY. Children of deleted parents can only be found for 30 days after
the erasure. Outside that period, the call warns.

It also warns about tables whose rows were deleted in the same transaction as the person, but still have values in the
log. These rows may belong to other people. While `erase_after` or `deleted_if` delays the person's erasure, the call lists
their entries, and warns with the deadline.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.
- texts: Strings such as an email address. They are matched case-insensitively inside any text column, array or JSON string.
  Columns of type `bytea` are not searched.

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
COMMENT ON FUNCTION drop_audit_log(regclass) IS
$$Turns an audit log back into an ordinary table, and records that fact in its hash chain.

The entries and their hashes are retained. A later `create_audit_log` continues the chains, so `verify_audit` reports what was changed in
between.

Erasures of people that wait for their deadline are first carried out in this log, because no undo can follow. Under a legal
hold, the call only warns about them.

Arguments:
- log: A log owned by the caller.

Errors:
- 22004: A required argument is NULL.
- 2BP01: A table is still recorded in the log.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT community_core.drop_audit_log('staff_actions');
DELETE FROM staff_actions WHERE id = 1 RETURNING action;
$$;
COMMENT ON FUNCTION benchmark_table(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean) IS
$$Creates and refreshes a benchmark, a view of k-anonymous group statistics, from a table or view with one row per person.

A repeated call changes the benchmark, as with `create_benchmark`. The call warns of inaccurate or missing statistics. It blocks writes to
the table until the transaction ends.

For a view, the call creates triggers on each table whose rows it can trace to one person, by the person's id or through one unique key. It
refuses the view if another table can end a consent or remove a person's row. Such a table may supply the value or a dimension, and a notice
reports that it is read only once a day. A later error in the view fails no write, but hides the benchmark until a refresh succeeds.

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
  all cooldowns, and warns if the real call would start a 30-day cooldown.

Returns: The number of people in each `state` that occurs: `included`, `no consent`, `no value`, `outside the range`,
`waiting`, `in cooldown`, `equal or dominant values` or `not eligible`.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, or an expression may read other rows. Or the view could miss a
  withdrawal, has several rows for one person, or lacks `security_invoker` although `anon` or `authenticated` may use it.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the target, or the view reads a relation of another owner.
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
gone. If the target of `benchmark_table` is a view, a refresh that fails also returns false with a warning, and hides the benchmark.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
COMMENT ON FUNCTION benchmark(text) IS
$$Returns the published groups of a benchmark.

A withdrawal suppresses the person's block, a set of at least k people who are published together, in the same transaction.
With the option `brackets`, each call reads the whole source instead, and returns only `contributors`, `average` and `median`.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `dimensions` contains the series and the values of the group; a total has no such values. `contributors` is
rounded down, and the statistics are rounded. A quantile is NULL if fewer than k people are beyond it, and the median if
fewer than k are outside its window. `released_at` is the day (UTC) on which the oldest values in the group were
current.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, contributors, average, median FROM community_core.benchmark('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_position(text) IS
$$Returns the caller's position in each published group that the caller belongs to.

The caller is the claim `sub` of the request. A caller without consent or value gets no row, and neither does anybody
under the option `brackets`.

Any role can set that claim, and so ask about any person. Grant EXECUTE only to a role whose claims your server sets.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: Top quarter, upper half, lower half or bottom quarter. Without a median, the average divides the halves. The
groups with the most dimensions come first.

Errors:
- 42501: The caller lacks EXECUTE, or SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SET request.jwt.claims = '{"sub": "00000000-0000-4000-8000-000000000039"}';
SELECT * FROM community_core.benchmark_position('public.by_stage');
$$;
COMMENT ON FUNCTION declare_people(regclass) IS
$$Declares the table that contains your users, so that their data can be exported and erased.

Each column that references the table is added to the personal data map, including those of later migrations. The export
excludes columns that look like secrets, and rows on which the person only acted or that reference several people.
`declare_rows` overrides these defaults. One notice gives the number of open questions, and `doctor()` prints one statement
with the tables that need your decision.

When the deletion of a person commits, the values of their rows are erased from the audit logs. This applies to tables
that are audited as erasable, and to those that were until you skipped or stopped them. The log option `erase_after`
delays the erasure. The table's option `deleted_if` makes an UPDATE count as the deletion, and with `is_actor` the person is
erased as the actor too.

Arguments:
- table: A table of the caller, with a primary key of one column of type uuid, integer or text.

Returns: The mapped columns that lead to these people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42804: The primary key has another type.
- 42809: The relation is not a table.
- 55000: The table has no primary key of one column.

Example:
SELECT * FROM community_core.declare_people('members');
$$;
COMMENT ON FUNCTION undeclare_people(regclass) IS
$$Undoes `declare_people`, and changes no row.

Declarations made with `declare_rows` or `declare_personal_data` are retained. The table's waiting erasures are discarded
with a warning, so call `erase_person` for these people first.

Arguments:
- table: A table of the caller.

Returns: True if it was a table of people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.

Example:
SELECT community_core.undeclare_people('members');
$$;
COMMENT ON FUNCTION personal_data() IS
$$Lists each column that refers to a person, whether its rows are exported, and what an erasure does.

Returns: The arguments of `declare_personal_data`, as columns. `erasure` ends with the personal columns, whose former
values are erased from the log even if their row stays.

Errors: None.

Example:
SELECT column_name, holds, exported, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION set_option(regclass, text, text) IS
$$Sets an option of an audit log, of an audited table, of a table of people, of a benchmark, of an adopted table, or of a table's retention policies.

Options are included in dumps, and are preserved when you repeat a feature's create call. Removing the feature removes
its options.

The call waits for transactions that are writing to the relation. It blocks new writers for slightly longer than
`deadlock_timeout`, then lets them proceed and retries. Setting `module_access` does not back off in this way.

Arguments:
- relation: A log, a benchmark's view, an adopted table, an audited table, a table of people, or a table with a retention policy. It must belong to the caller.
- name: One of the names that `options` lists for the relation.
- value: The new value. NULL resets the option to its default.

Errors:
- 22004: The relation or the name is NULL.
- 22023: The relation has no such option, or the value is invalid. The message lists the valid ones. `deleted_if` must be
  an immutable condition on the row's columns.
- 42501: The caller does not own the relation, or `module_access` would show the addresses of accounts to strangers.
- 55000: `compact_seals` is enabled before `ALTER EXTENSION UPDATE`, or while a session that is older than the library is
  connected. Or `is_actor` is enabled for a second table of one log, and neither has uuids as keys.
- 55P03: The relation could not be locked within `lock_timeout`.

Example:
SELECT community_core.set_option('staff_actions', 'lanes', '16');
SELECT name, value FROM community_core.options('staff_actions') WHERE is_set;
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

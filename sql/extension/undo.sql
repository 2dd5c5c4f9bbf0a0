-- The functions that undo audited changes, and the comparison of two JSON documents.

-- The planner greatly overestimates a recursive query, and would compile this one for each call.
CREATE FUNCTION json_changes(old jsonb, new jsonb) RETURNS TABLE (path text[], old_value jsonb, new_value jsonb)
LANGUAGE sql IMMUTABLE PARALLEL SAFE ROWS 10 SET search_path = pg_catalog, pg_temp SET jit = off AS $$
    WITH RECURSIVE difference (path, old_value, new_value, descends) AS (
        SELECT '{}'::text[], $1, $2, jsonb_typeof($1) = 'object' AND jsonb_typeof($2) = 'object'
        WHERE $1 IS DISTINCT FROM $2
        UNION ALL
        SELECT d.path || member.key, member.old_value, member.new_value,
               jsonb_typeof(member.old_value) = 'object' AND jsonb_typeof(member.new_value) = 'object' AND cardinality(d.path) + 1 < 32
        FROM difference d, LATERAL (
            SELECT key, o.value, n.value FROM jsonb_each(d.old_value) o FULL JOIN jsonb_each(d.new_value) n USING (key)
            OFFSET 0) AS member (key, old_value, new_value)
        WHERE d.descends AND member.old_value IS DISTINCT FROM member.new_value)
    SELECT d.path, d.old_value, d.new_value FROM difference d WHERE d.descends IS NOT TRUE ORDER BY d.path
$$;

COMMENT ON FUNCTION revert_changes(regclass, text, text, boolean, text[]) IS
$$Reverts a request or a transaction, keeps all later changes, and reports what stays.

It decides each value alone, and each key of a `jsonb` object. An id stays together with its type column, its content type, and
copies such as `author_name`. An UPDATE omits only the columns of a constraint that it would violate. A restored row gets NULL for
a missing parent only under ON DELETE SET NULL. If a row is not removed or not restored, neither are its children.
A column without a foreign key counts as one if the personal data map declares it, or its name or type column suggests a table, the log shows that the reference
was written or its parent deleted since the request began, and the log's option `ignore_references` does not list it.
One warning lists the undeclared columns that make something stay.
A partial revert raises a warning. If the result could differ from the former state in a way that the log cannot repair, the
call needs the confirmation `inexact <table>`, and the refusal's DETAIL says why. That applies if a trigger makes a change that was not
planned, if the log lacks an excluded value or unaudited children, if a number or a deleted row may only look reverted, or if a
number would go back while an inserted row stays.

It writes with the caller's privileges and under row-level security. Its writes are audited, so a revert can be reverted. Their
context begins with `undo of`, unless the session has set one. Rollups and generated columns are recomputed, and identity keys
get their former values. Bookkeeping columns, such as `updated_at` and `lock_version`, never cause a conflict, and each UPDATE
increases `lock_version`. The rows of a deleted and erased person stay deleted, as do the rows that reference them.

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
  An item such as `skip jobs` ignores the entries of that table, which may have been dropped, and whatever triggers do to it.

Returns: For each changed row and transaction, a line for each reason why something stays, and a line for what is written. What
stays comes first. `action` is `restore`, `remove` or `update`, and `columns` lists the columns that the line is about.
`outcome` is `reverted`, `partly reverted`, `already reverted`, `changed since`, `deleted since`, `value taken`,
`still referenced`, `parent missing`, `check violated`, `erased`, `erasure waiting`, `consent`, `person`, `not audited`, `stays with parent`,
`stays with transaction`, or `inexact` for a row that is not written and needs a confirmation. A last line `can be skipped` offers the
item `skip <table_name>` instead of its `confirm_with`. Later releases may add values. `later_entry`, `later_actor` and `later_context` describe the last
entry that is responsible, as far as the caller may select it from the log. `confirm_with` is `partial` if the line's change
stays, a count such as `11 consents` or `1 consent` if it restores a consent, `tree public.pages` if that tree breaks, or
`inexact public.posts`.

Errors:
- 22001: An argument is too long.
- 22004: `target`, `dry_run`, `confirm` or one of its elements is NULL.
- 22023: The call has both `entry` and `context`, or neither. The entry or context is unknown, or the request did not change
  `target`. A list of entries is empty or malformed. An item of `confirm` is not a confirmation, or its column is no nullable key.
- 23502: A deleted row has no value for a NOT NULL column.
- 23514: The restored rows would violate a CHECK constraint on a rollup.
- 40001: A concurrent transaction has erased an entry of the request. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the request, or limits
  the caller on a changed table but not on the log.
- 42P01: The table of a `skip` item is unknown.
- 54000: The call would need more than 4 GB of memory.
- 55000: A confirmation is missing. Something stays, and nothing else is left to revert. The context shares a transaction with
  another context. A consent would be restored, and the caller does not own its table, or a rollup or trigger restores it. A required
  value was pruned or stored as a hash, or its column was converted or replaced. The table was truncated or its auditing was stopped
  since, or its audit triggers are disabled. The transaction dropped a column, changed a GENERATED ALWAYS key, wrote a table of a module, or inserted or updated a row
  without a primary key. The log lacks `transaction_id`. A `json[]` or `jsonb[]` to write has an array as an element.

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

It is `revert_changes` without confirmations: it reverts the whole transaction exactly, or raises an error and changes nothing.
The error lists what is in the way, and its hint is the call of `revert_changes` to continue with.

Arguments:
- target: An audited table. The caller needs SELECT on its log, and the privileges for each write on each table.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. It is not the key of a row.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied. A table without
a primary key has a NULL `key`. If the current transaction has already undone this transaction, there are no rows.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, or has no such entry.
- 23502: A deleted row has no value for a NOT NULL column.
- 23503: A row would reference a deleted row.
- 23505: Another row has taken a unique value.
- 23514: A row would violate a CHECK constraint.
- 40001: A concurrent transaction has erased one of the entries. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the transaction.
- 54000: The undo would need more than 4 GB of memory.
- 55000: Something else would stay, such as a value that has changed since, or `revert_changes` would need a confirmation or
  raise this error.

Example:
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
SELECT * FROM community_core.undo_transaction('customers',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'DELETE'));
$$;

COMMENT ON FUNCTION json_changes(jsonb, jsonb) IS
$$Lists the differences between two JSON documents, such as the old and the new value of a column.

It descends only where both values are objects, and at most 32 keys deep. All other values, including arrays, are compared
as a whole with the `=` operator of `jsonb`.

Arguments:
- old, new: The documents. NULL means that the document is missing.

Returns: One row for each difference, ordered by `path`, which is empty for the document itself. A missing `old_value` or
`new_value` is SQL NULL, which differs from JSON's null.

Errors: None.

Example:
SELECT * FROM community_core.json_changes('{"seo": {"title": "Lamp", "index": true}}', '{"seo": {"title": "Desk lamp", "index": true}}');
$$;

COMMENT ON FUNCTION restore_row(regclass, text, text, jsonb, boolean) IS
$$Restores one row to the version of an entry, and overwrites any later changes.

It updates the existing row or inserts a deleted one, with the caller's privileges and under row-level security, and writes no
other row. The write is audited with the context `restore of entry <entry>`, unless the session has set one. Without
`overrides`, a row that already has this version is not written.

A column keeps its current value if it is excluded, was added since, or has only a hash in the log. A timestamp such as
`updated_at` gets the current time, and `lock_version` increases by one. Rollups and generated columns are recomputed.
A column requires an override if its former value cannot be restored exactly: a migration has converted, replaced or backfilled
it, a deleted row had a hash or an excluded value there, it is excluded and an UPDATE changed it together with a restored column, or it
references a key that another row has taken since. A required password gets a random value instead.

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
  `overrides` is not an object, or changes a column of the key, or specifies one that the database computes.
- 23502: A deleted row has no value for a NOT NULL column. Any other constraint raises its usual error.
- 40001: A concurrent transaction has erased one of the entries. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides the row or one of its entries, or limits
  the caller on the table but not on the log.
- 42703: `overrides` specifies an unknown column.
- 55000: The version was erased, belongs to another row of a person whose erasure is waiting, precedes unaudited changes, or a column requires an override. A trigger changed a written value. The
  call would restore a consent to group statistics, or a yes in a mutual choice. The table belongs to a module.
  The write would break a tree, and `overrides` has neither `lft` nor `path`.

Example:
SELECT community_core.restore_row('customers', '42',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'INSERT'));
$$;

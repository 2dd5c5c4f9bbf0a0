-- The comments of the functions that record a table and read the history of its rows.

COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
$$Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, with one entry for each row that changed.

For an application's tables, call `audit_tables`, which has better defaults. Use this function to specify a custom mapping,
or to change the settings of one table's audit triggers (its recording).

Entries are written with the privileges of the table's owner. An UPDATE that changes only excluded columns is not logged.
A value larger than 1,000,000 bytes, or with more than 32 MB of JSON text or 1,000 levels, is logged as its SHA-256 hash and
its length. Virtual columns are not logged. Columns that look like secrets are excluded, also those that a migration adds,
until the log's option `accepted` lists them and the call is repeated.

Calling it again with `log` replaces `mapping` and `exclude`. Without `log`, an empty `mapping` or `exclude` leaves that
setting unchanged. An exclusion ends only if the log's option `accepted` lists the column, also after `stop_audit_changes`.
Adding one raises a warning if the table has entries, because they retain the column's values.

Arguments:
- target: A table owned by the caller. Its owner needs INSERT on the log. Its partitions are audited too.
  The parent of a partition or an inheritance child must be audited first.
- log: A log made by `create_audit_log`. NULL means the table's current log, or else `audit_log` in its schema, which is
  created if it is missing. The setting `community_core.side_schema` specifies another schema for a new log.
- mapping: An object that maps log columns to their contents: `operation`, `table`, `schema`, `old`, `new`, `old.changed`,
  `new.changed`, `user`, `role`, `key`, `old.key`, `transaction`, `context`, `row.<column>` or `default.<text>`. NULL or
  `{}` chooses each column's contents by its name. Any other mapping must list every column to fill.
- exclude: Columns to exclude from the log.
- erasable: Lets `erase_audit_record` erase the entries of one row. An entry that was written without it can never be erased.
  NULL keeps the current setting. For a new recording, it means true if the table's key and the log allow that.

Errors:
- 22004: `target` or `exclude` is NULL.
- 22023: The mapping is invalid, or the table is an audit log or one of its internal tables. Its parent is not audited, its
  primary key looks like a secret, or it has rows of declared people that could never be erased and `erasable` is NULL.
  The call would log an excluded column that the log has not accepted.
- 42501: The caller does not own the table, or a new log needs a trigger on `auth.users` that the caller may not create.
- 42703: A column does not exist.
- 55000: The table is not an audit log.

Example:
SELECT community_core.audit_changes('accounts');
INSERT INTO accounts VALUES (1, 'ada', 'secret');
SELECT operation, new_data FROM audit_log WHERE table_name = 'accounts';
$$;

COMMENT ON FUNCTION audit_record() IS
'Trigger on a table: writes its changes into an audit log. Made by audit_changes.';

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
- 42501: The caller lacks SELECT on the log, or row-level security limits the caller on the table but not on the log.

Example:
SELECT operation, changed_columns, new_data FROM community_core.audit_history('customers', '42');
$$;

COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It computes the row forwards from its earlier entries, or backwards from the later ones and the current row. It reads the
current row only if the caller may select it.

The result has the columns that existed at that time. A column that has since been dropped or excluded, and whose value no
entry has, is omitted with a warning.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- at: The point in time. Pass an entry's `changed_at` (the start of its transaction) to get the row before that change, or
  its `version_at` from `audit_feed` to get the row afterwards.
- log: The log. It is required only if the table is no longer audited.

Returns: The row, or NULL if it did not exist then or was erased. Also NULL if `key` is NULL, or if the log's policies show
the caller no entry of a row that the caller cannot select either.

Errors:
- 22004: `target` or `at` is NULL.
- 22023: The table is a partition or is not audited, or the key is invalid.
- 42501: The caller lacks SELECT on the log, or row-level security hides some of the row's entries, or it limits the caller
  on the table but not on the log.
- 55000: The row is not certain. Unaudited changes (a gap), a conversion, a TRUNCATE or pruning lie on both sides of the time,
  the caller may not select the current row, or nothing shows the order of one transaction's changes.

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
- 42501: The caller lacks SELECT on the table or the log, or row-level security filters one of them. The log's policies do not
  apply to its owner here, even if they are forced.

Example:
SET session_replication_role = replica;
UPDATE customers SET plan = 'free' WHERE id = 42;
SELECT key, columns FROM community_core.verify_recording('customers');
$$;

COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
$$Erases the values of one row from its entries, and records the erasure in the hash chain.

It also erases the row's entries under its former keys, but not those of other rows that had such a key.
The key, time and actor are retained. The commit also erases the entries that the transaction writes about the row after
the call, but not those of a new row with the same key. Delete or overwrite the row by then, because a later transaction
would log its values again.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- log: One log to erase from. NULL means the table's log and those that it used before.

Returns: The number of entries that were `erased`, and of those `kept` because they were written without the option
`erasable` of `audit_changes`, or because unaudited changes leave open whether those under a former key are this row's.
`kept` is NULL if the call skipped a log of another role.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is a partition or is not audited, the key is invalid, or the log cannot erase records.
- 42501: The caller does not own the log.
- 55000: A legal hold defers a log's erasures. The commit raises this if it has more to erase, and the
  hold was placed after the call.

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
$$;

COMMENT ON FUNCTION audit_logs_of(regclass) IS
'Internal. Returns the log of an audited table, and the logs in which its auditing was stopped. For the erasure of linkup.';

COMMENT ON FUNCTION erase_audit_record_entries(regclass, text, regclass, text[]) IS
'Internal. Works like erase_audit_record, but only on the listed entries. The hint for expired values calls it.';

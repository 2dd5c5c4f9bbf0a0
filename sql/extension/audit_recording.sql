-- The comments of the functions that record a table and read the history of its rows.

COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
$$Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, with one entry for each row that changed.

For an application's tables, call `audit_tables`, which has better defaults. This function is for a mapping of your own,
and changes the choices of one recording.

Entries are written with the rights of the table's owner. An UPDATE that changes no recorded column writes none. A value
of more than 1,000,000 bytes is recorded as its SHA-256 and its length. Virtual columns are left out.

Calling it again with `log` replaces `mapping` and `exclude`. Without `log`, an empty `mapping` or `exclude` keeps its
setting. The end of an exclusion raises a warning. So does a further exclusion if the table has entries, which keep their
values. After `stop_audit_changes`, this call starts without the former exclusions.

Arguments:
- target: A table of the caller. Its owner needs INSERT on the log. Its partitions are recorded too.
- log: A log made by `create_audit_log`. NULL means the table's present log, or else `audit_log` in its schema, which is
  created if it is missing. The setting `community_core.side_schema` names another schema for a new one.
- mapping: An object from log columns to their contents: `operation`, `table`, `schema`, `old`, `new`, `old.changed`,
  `new.changed`, `user`, `role`, `key`, `old.key`, `transaction`, `context`, `row.<column>` or `default.<text>`. NULL or
  `{}` fills the columns by their names.
- exclude: Columns that never reach the log.
- erasable: Lets `erase_audit_record` erase the entries of one row. NULL keeps the setting, which is false at first.
  An entry that was written without it can never be erased. If the table holds rows of declared people, this call and
  `status()` warn until you pass true or false.

Errors:
- 22004: `target` or `exclude` is NULL.
- 22023: The mapping is invalid, or the table is its own log.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 55000: The table is not an audit log.

Example:
SELECT community_core.audit_changes('accounts', exclude => '{password_hash}');
INSERT INTO accounts VALUES (1, 'ada', 'secret');
SELECT operation, new_data FROM audit_log WHERE table_name = 'accounts';
$$;

COMMENT ON FUNCTION audit_record() IS
'Trigger on a table: writes its changes into an audit log. Made by audit_changes.';

COMMENT ON FUNCTION stop_audit_changes(regclass) IS
$$Ends the recording of a table and its partitions, and seals a note of it into the log.

The entries stay.

Arguments:
- target: A recorded table of the caller.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded.
- 42501: The caller does not own the table.

Example:
SELECT community_core.stop_audit_changes('customers');
SELECT count(*) AS engines FROM community_core.attachments('customers');
$$;

COMMENT ON FUNCTION audit_history(regclass, text, regclass) IS
$$Lists the recorded changes of one row, the oldest first.

It reads the log with the caller's grants and policies.

Arguments:
- target: A recorded table with a primary key.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- log: The log. It is needed only after the recording has ended.

Returns: One row for each change. A column that the log does not record is NULL.

Errors:
- 22004: `target` or `key` is NULL.
- 22023: The table is not recorded, or the key is invalid.
- 42501: The caller lacks SELECT on the log.

Example:
SELECT operation, changed_columns, new_data FROM community_core.audit_history('customers', '42');
$$;

COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It warns if a gap in the recording lies between that time and the entry that answers, or if a cut may have removed
entries that it needs.

The row has the columns of that time. A column that no entry holds comes from the live row, if the caller may read all
rows of the table and the log. Otherwise a column that was added with a volatile default can be missing. A column
that was dropped since and that no entry holds is left out, with a warning.

Arguments:
- target: A recorded table with a primary key.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- at: The time. At an entry's `changed_at`, the start of its transaction, the row does not have that change yet. At the
  `version_at` of `audit_feed`, it has.
- log: The log. It is needed only after the recording has ended.

Returns: The row, or NULL if it did not exist then, was erased, or has no entry that the caller may read.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded, or the key is invalid.
- 42501: The caller lacks SELECT on the log, or row security hides some of the row's entries.
- 55000: The entries hold only changed columns, and neither a whole entry nor the live row supplies the others.

Example:
SELECT community_core.audit_row_at('customers', '42', now());
$$;

COMMENT ON FUNCTION audit_table_at(regclass, timestamptz) IS
$$Returns the rows that a recorded table had at a given time, also those that are older than the recording.

It undoes the later entries on the live rows. Each row has the columns of that time. Excluded columns are left out. So
are columns that were dropped since and rows whose past was erased, with a warning.

Arguments:
- target: A recorded table with a primary key.
- at: The time.

Returns: One object for each row, in no particular order.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded or has no key, or its log lacks the times or the old rows.
- 40001: Another transaction rewrote the table or the log after this one took its snapshot.
- 42501: The caller lacks SELECT on the table or the log, or row security filters one of them.
- 55000: The recording started later, or a gap, TRUNCATE or cut came later.

Example:
SELECT * FROM community_core.audit_table_at('customers', now());
$$;

COMMENT ON FUNCTION verify_recording(regclass) IS
$$Lists the rows of a recorded table that differ from their latest entry, or are gone without one.

It compares the columns that both have, and skips rows without entries. A TRUNCATE, a cut or an erasure explains a missing
row. So does a partition that left the table, for the rows within its bounds. If the log has no note of its bounds, or it
left before the recording's last start, it explains every missing row whose latest entry is older.

Arguments:
- target: A recorded table with a primary key.

Returns: The row's `key`, the key of its latest `entry`, and the `columns` that differ. If the row is gone, or that
entry removed it, these are all columns.

Errors:
- 22004: `target` is NULL.
- 22023: The table is not recorded or has no key, or its log lacks the new rows.
- 42501: The caller lacks SELECT on the table or the log, or row security filters one of them.

Example:
SET session_replication_role = replica;
UPDATE customers SET plan = 'free' WHERE id = 42;
SELECT key, columns FROM community_core.verify_recording('customers');
$$;

COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
$$Erases the values of one row from its entries, and adds a sealed record of the erasure.

Key, time and actor stay. Delete the row first, because the deletion writes an entry too.

Arguments:
- target: A recorded table with a primary key.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- log: One log to erase from. NULL means the table's log and those that it used before, with a warning for each of
  another role.

Returns: The number of entries that were `erased`, and of those `kept` because they were sealed without the option
`erasable` of `audit_changes`.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded, the key is invalid, or the log cannot erase records.
- 42501: The caller does not own the log.
- 55000: A log is on hold with `on_hold = wait`.

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
$$;

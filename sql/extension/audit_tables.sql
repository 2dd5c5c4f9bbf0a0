-- The comments of the functions that record a whole application, and list what happened in it.

COMMENT ON FUNCTION audit_tables(text[], text, text[], text[], regclass) IS
$$Records the changes of the named tables, or of all tables of a schema, in one audit log.

A new recording is erasable, has the option `record` set to `changes`, and excludes rollups and the columns that look like
secrets. Give all names as PostgreSQL stores them, without quotes: `'{User}'` names the table `"User"`.

Unless you name them in `tables`, the call skips the tables of extensions, modules, engines, migration tools and other
owners. It also skips partitions, tables that inherit, unlogged tables, tables without a primary key, and tables that look
secret. A table looks secret if its key does, or if its name ends in session, token, credential, authenticator or
confirmation, also in the plural. A named table without a primary key is recorded, but its entries are not erasable.

Repeat the call after each migration. It records new tables, and excludes new rollups and secrets. An existing recording
keeps its log and every other choice, including the columns that you accepted by calling `audit_changes`. With nothing to
do, the call blocks no writer and seals nothing. After a call without `tables`, `status()` warns of the schema's new tables,
and of those without a primary key, until they are recorded or in `skip`.

A restarted recording keeps its exclusions. A new table takes those of a recorded table that had its name, or whose columns
it all has. Older entries keep their values, so a further exclusion raises a warning if the table has entries.

Arguments:
- tables: The tables to record. NULL means all tables of the schema. Only naming a table here restarts a stopped
  recording, or enables its triggers again.
- schema: The schema of the tables. NULL means the current one.
- skip: Tables not to record. Their recordings stop. A sealed note makes later calls skip them too.
- exclude: Further columns that never reach the log, each as `table.column`.
- log: The log for new recordings. NULL means the one that your tables in the schema use. If there is none, the call creates
  `audit_log` in the schema that `community_core.side_schema` names, or else in `<schema>_audit`. That log has 16 `lanes`,
  and `on_hold` set to `wait`.

Returns: One row for each table, ordered by name: the qualified `table_name`, whether it is `recorded`, its `log`, and its
`excluded` columns. The `note` says why it was skipped, or what an undo or an erasure cannot do for it. It also names
another log to which a foreign key leads, and points out a table that is named like `verification` or a cache.

Errors:
- 22004: `skip` or `exclude` is NULL, or an array contains NULL.
- 22023: A table is both named and skipped, or an exclusion names no table of the call. A partition is to differ from its
  table. The schema's tables use several logs, or the log cannot erase records.
- 3F000: The schema does not exist.
- 42501: The caller does not own a named table, or may not create the log's schema.
- 42622: The name `<schema>_audit` is too long.
- 42703: A column does not exist.
- 42P01: A table does not exist.
- 55000: `log` is not an audit log.

Example:
SELECT * FROM community_core.audit_tables(tables => '{accounts}');
$$;

COMMENT ON FUNCTION audit_feed(regclass, text, text, text, text, timestamptz, text, text, integer) IS
$$Lists the changes of a recorded table or of a whole log, the newest first.

It reads the log with the caller's grants and policies. The order is that in which the entries were written. If a trigger
writes the same row again, its entry can be the older one; `audit_history` orders such changes by their values.

The ready-made log has the indexes for a page of the whole log, for `key`, for `since`, for a `context` of up to 1000
bytes, and for a table's deleted rows. `status()` offers the last two to a large log that lacks them. Each other filter reads the log
backwards until the page is full. For a rare value in a large log, create the matching index: `(table_name, id)` for one
table, `(actor_id, id)`, `(operation, id)` or `(transaction_id, id)`. A row with many entries needs
`(record_id, table_name, id)`.

A log whose key is no number is ordered by its time column. It needs an index that begins with that column, and entries
without a time are left out.

Arguments:
- target: A recorded table, or a log. A log also lists the tables that were dropped or are no longer recorded.
- key: A row's primary key as text, or a JSON array for a key of several columns. It needs a table as `target`.
- actor, context, transaction_id: Keep the entries with exactly this value. An actor's uuid may be in capitals. An empty
  text raises a warning. Only NULL means all entries.
- operation: `INSERT`, `UPDATE`, `DELETE` or `TRUNCATE`.
- since: Keeps the entries whose `changed_at` is this time or later.
- before: The last `entry` of the previous page.
- page_size: The number of rows. NULL means all. A page holds whole entries, so a bulk entry can make it longer.

Returns: One row for each change of a row, and one for each TRUNCATE. `changed_at` is the start of the transaction.
`version_at` is the time of its last entry, from which `audit_row_at` and `audit_table_at` show the change. `table_name` is the
present name, qualified and quoted. `changes` has `[old, new]` for each changed column, under the name that the column had
then. An INSERT gives `[null, new]` and a DELETE `[old, null]` for all columns. An erased entry has NULL.

Errors:
- 22004: `target` is NULL.
- 22023: The table is not recorded, an argument is invalid, or the log has no column for a filter.
- 42501: The caller lacks SELECT on the log, or USAGE on its schema.
- 55000: No index orders the log.

Example:
SELECT table_name, key, operation, changes FROM community_core.audit_feed('audit_log', page_size => 2);
$$;

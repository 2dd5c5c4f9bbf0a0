-- The comments of the functions that record a whole application, and list what happened in it.

COMMENT ON FUNCTION audit_tables(text[], text, text[], text[], regclass) IS
$$Audits the specified tables, or all tables of a schema, in one audit log.

For a newly audited table, entries are erasable, and an UPDATE logs only the changed columns (`record = changes`). Rollups
and columns whose names suggest a secret are excluded. Write all names as PostgreSQL stores them, without quotes:
`'{User}'` refers to the table `"User"`.

Unless you list them in `tables`, the call skips internal tables and the tables of extensions, modules, migration tools
and other owners. It also skips partitions, inheritance children, unlogged tables, tables without a primary key, and tables
that appear to store secrets. The last applies if the primary key's name suggests a secret, or if the table is named like
one of sessions, tokens, verifications, password resets or OAuth grants, or like a cache. If you list a table without a primary
key, its entries are not erasable, so it must not have rows of declared people. A table that Citus manages is skipped even if you list it. A listed
table that appears to store secrets is audited too, but a secret primary key must be in the log's option `accepted`.

Repeat the call after each migration. It audits new tables, and excludes new rollups and secrets. A table that is already
audited keeps its log and all other settings, including any columns that you included with `audit_changes`. If nothing has
changed, the call blocks no writes and logs nothing. After a call without `tables`, `status()` warns about the schema's new
tables, tables without a primary key, and tables that appear to store secrets, until you audit or skip them.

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
  `audit_log` in the schema that `community_core.side_schema` names, or else in `<schema>_audit`. That log has 16 `lanes`.
  It also gets `compact_seals`, unless `set_option` would reject that option.

Returns: One row for each table, ordered by name: the qualified `table_name`, whether it is `recorded`, its `log`, and its
`excluded` columns. The `note` says why it was skipped, or what an undo or an erasure cannot do for it. It also reports a
foreign key to a table that uses another log, and a name that suggests a cache or a `verification` table. A table whose
log is missing, or that has an unaudited parent or inheritance child, is not `recorded`. The note reports that, and each column of the log that listing the table would fill.

Errors:
- 22004: `skip` or `exclude` is NULL, or an array contains NULL.
- 22023: A table is in both `tables` and `skip`, or an exclusion refers to a table that the call does not cover. A partition
  would have different settings from its table. The schema's tables use several logs, or the log cannot erase records.
  A listed table is an audit log, has a parent that is not audited, or has a primary key that looks like a secret.
  A listed table has rows of declared people, and no primary key.
- 3F000: The schema does not exist.
- 42501: The caller does not own a named table, or may not create a new log's schema or its trigger on `auth.users`.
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
- target: An audited table, or a log. A log also lists the tables that were dropped or are no longer audited. It omits
  those on which row-level security limits the caller, unless the log has policies or accepts the caller.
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

-- The comments of the functions that take recorded changes back.

COMMENT ON FUNCTION undo_transaction(regclass, text) IS
$$Undoes what one transaction did to the tables that are recorded in the same log.

It applies the net change of each row in reverse, with the caller's rights and under row security, and changes everything or
nothing. Its writes are recorded, so an undo can be undone. Their context is `undo of entry <entry>`, unless the session has
set one. To preview an undo, roll it back.

The database computes rollups and generated columns again, and identity keys return as they were. Bookkeeping columns, such
as `updated_at` and `lock_version`, refuse nothing. In a restored row, a column that was added since gets the value that its
migration gave to the other rows. The rows of an erased person who is gone are left out, with the rows that refer to them.

Warnings count those rows. They also name each column that may not return exactly, each unrecorded table that refers to a
restored row, the excluded secrets that updated rows keep, and each other log with entries of the transaction.

Arguments:
- target: A recorded table. The caller needs SELECT on its log, and the rights for each write on each table.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. It is not the key of a row.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied. A table without
a primary key has a NULL `key`. If the running transaction has undone this transaction already, there are no rows.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded, or has no such entry.
- 23502: A deleted row has no value for a NOT NULL column. The error of any other constraint passes unchanged.
- 42501: The caller lacks a right, or row security hides an entry or a row of the transaction.
- 54000: The undo would need more than 4 GB of memory.
- 55000: A column that it would write has changed since, a primary key is taken, a row that it would delete has gained
  rows that refer to it, or a trigger changed what it wrote. A person would consent to a benchmark or say yes in a mutual
  choice again. The entry was erased, or a needed value was erased, cut, converted or stored as a hash. A gap or a TRUNCATE lies in
  between. The transaction dropped a column, changed a GENERATED ALWAYS key, inserted into a table of people, wrote a table of
  a module, or inserted or updated a row without a primary key. The log lacks `transaction_id`. A `json[]` or `jsonb[]` that it
  would write has an array as an element.

Example:
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
SELECT * FROM community_core.undo_transaction('customers',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'DELETE'));
$$;

COMMENT ON FUNCTION restore_row(regclass, text, text, jsonb, boolean) IS
$$Puts one row back to the version of an entry, whatever happened to it since.

It updates the live row or inserts a missing one, with the caller's rights and under row security, and writes no other row.
The write is recorded with the context `restore of entry <entry>`, unless the session has set one. Without `overrides`, a row
that has this version already is not written.

A column that is excluded, was added since, or has only a hash in the log keeps its live value. A missing row fills such a
column as in `undo_transaction`, and needs an override for a hash. A time such as `updated_at` becomes the present, and
`lock_version` rises by one. The database computes rollups and generated columns again. Any other column that a
migration has converted since needs an override.

It warns of a version that was never committed, of the excluded secrets that a live row keeps, and of a deleted row that
returns although the triggers were disabled for a while.

Arguments:
- target: A recorded table with a primary key. The caller needs SELECT on its log, and the rights for the write.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- entry: An `entry` of `audit_history` or `audit_feed` for this row.
- overrides: An object from column names to values, which supply or replace those of the version.
- before: True means the row as the entry found it, and false as the entry left it. The entry of a DELETE gives the deleted
  row in both cases.

Returns: The row, with the recorded columns that the caller may read.

Errors:
- 22001: The text of `overrides` has more than 16 MB.
- 22004: An argument is NULL.
- 22023: The table is not recorded, the key is invalid, the entry is not of this row, or the row did not exist `before` it.
  `overrides` is no object, or names a column of the key or one that the database computes.
- 23502: A missing row has no value for a NOT NULL column. The error of any other constraint passes unchanged.
- 42501: The caller lacks a right, or row security hides the row or one of its entries.
- 42703: `overrides` names an unknown column.
- 55000: The version was erased, lies before a gap, or lacks a needed value. A trigger changed what was written. A person would
  consent to a benchmark or say yes in a mutual choice again. The table belongs to a module.

Example:
SELECT community_core.restore_row('customers', '42',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'INSERT'));
$$;

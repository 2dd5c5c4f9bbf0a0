-- The comments of the protect engine.

COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
$$Makes columns read-only for clients, while still allowing clients such as ORMs to send whole rows.

A further call adds to the lists: a column that it names gets only its new protection, and a notice names the other columns,
which keep theirs. A call without lists removes the protection. Roles with the owner's privileges,
superusers included, can write every column, and so can the table's triggers. On a module's table, the module's lists remain.

A client's UPDATE that changes a primary key of one column fails, unless `maintained` or `server` lists it. An upsert by another
unique key can send a new value, which is ignored. An upsert on a `maintained` or `server` key finds its row, if the client can read it.
If there is no such row, an upsert that sends the key and cannot conflict on another one fails with 42501.
It fails with 23505 if a trigger of yours ends that conflict, because the client's key would then be stored.
A generated column may be listed; PostgreSQL itself keeps clients from writing it.

If a protected column is dropped or renamed, a later column with its name is protected too.
On a partitioned table, that table's owner is exempt, and a row keeps its values when it moves to another partition.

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
- 55000: An inheritance child of the table has no protection.

Example:
SELECT community_core.protect_columns('posts', maintained => '{like_count}', immutable => '{author_id}');
SET ROLE authenticated;
UPDATE posts SET title = 'Peas', like_count = 1000 WHERE id = 1 RETURNING title, like_count;
$$;

COMMENT ON FUNCTION unprotect_columns(regclass) IS
$$Undoes `protect_columns`, so clients can write every column that their grants allow.

On a module's table, the module's own protection remains.

Arguments:
- table: A table owned by the caller.

Returns: True if the table was protected.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.unprotect_columns('posts');
$$;

COMMENT ON FUNCTION protect_row() IS
'Row trigger of protect_columns. Errors: 42501 for a column that cannot be changed or an upsert on an unknown protected key, 23505 for a new row with a client''s protected key, 23514 for a new row that does not start at a default.';

-- The comments of the functions for an application's own table of people.

COMMENT ON FUNCTION declare_people(regclass) IS
$$Declares the table that contains your users, so that their data can be exported and erased.

Only a stored answer exports rows. The first call stores the plain answers: for the people's own row, and for a table's
only key to people if it cascades or is NOT NULL, and has an exact name such as `user_id` or `author_id`. A repeated call
stores nothing. Every other key, and each key of a later migration, is an open question until `declare_rows` answers it.
One notice gives their number, and `doctor()` prints one statement with the tables that need your decision.

Seven days after the deletion of a person, `maintain()` erases the values of their rows from the audit logs. This applies
to tables that are audited as erasable, and to those that were until you skipped or stopped them. The log option
`erase_after` changes that time. The table's option `deleted_if` makes an UPDATE count as the deletion, and with `is_actor` the person is
erased as the actor too.

Arguments:
- table: A table of the caller, with a primary key of one column of type uuid, integer or text.

Returns: The columns through which these people's rows are exported. At first, these are the plain answers.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42804: The primary key has another type.
- 42809: The relation is not a table.
- 55000: The table has no primary key of one column, or an audited table with these people's rows is not erasable and
  was not given `erasable => false`.

Example:
SELECT * FROM community_core.declare_people('members');
$$;

COMMENT ON FUNCTION undeclare_people(regclass) IS
$$Undoes `declare_people`, and changes no row.

The plain answers of `declare_people` are removed. Declarations made with `declare_rows` or `declare_personal_data` are retained.

Arguments:
- table: A table of the caller.

Returns: True if it was a table of people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.
- 55000: At the commit, if erasures of the table's people are waiting and it has not been declared again.

Example:
SELECT community_core.undeclare_people('members');
$$;

COMMENT ON FUNCTION export_person_of(regclass, text) IS
$$Returns the rows of one person of a declared table of people.

It reads each table as its owner, and omits the columns that look like secrets. A role with EXECUTE on this function can export every person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text. An unknown id gives no rows.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared, or a declared column cannot be followed to the person.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE.
- 55000: The export would lack rows of this person, because a question is open. The hint has that question.

Example:
SELECT * FROM community_core.export_person_of('members', '42');
$$;

COMMENT ON FUNCTION person_deleted() IS
'Trigger function of declare_people. It queues the erasure of a deleted or marked person.';

COMMENT ON FUNCTION account_deleted(uuid) IS
'Internal. Has the rows of an account erased from erasable recordings before the commit, unless the account exists then.';

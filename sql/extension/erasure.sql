-- The comments of the functions that complete an erasure and check it.

COMMENT ON FUNCTION declare_parent(regclass, text, regclass) IS
$$Declares that a column without a foreign key holds the primary key of a parent row.

The rows are exported and erased with their parents. `undeclare_personal_data` removes the entry.

Arguments:
- target: A table of the caller.
- column_name: The column that refers to the parent.
- parent: A table of the same owner, with a primary key of one column.

Errors:
- 22004: An argument is NULL.
- 22023: The tables have different owners.
- 42501: The caller does not own the table.
- 42703: The column does not exist.
- 42804: The column cannot be compared with the parent's key.
- 55000: The parent has no primary key of one column.

Example:
CREATE TABLE carts (id int PRIMARY KEY, member_id bigint REFERENCES members);
CREATE TABLE cart_lines (cart_id int, title text);
SELECT community_core.declare_parent('cart_lines', 'cart_id', 'carts');
SELECT column_name, holds FROM community_core.personal_data() WHERE table_name = 'public.cart_lines';
$$;

COMMENT ON FUNCTION erase_person(regclass, text) IS
$$Erases the copies of a person's rows from erasable recordings, while the person's row stays.

Call it after the application has blanked the account. It changes no table of the application. For 30 days, `maintain()`
also erases the person's rows that are deleted later, within a day. A role with EXECUTE on this function can erase every
person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.

Returns: For each table, the entries that lost their values, and those that keep them. Entries are kept if they are not
erasable, or belong to a live child that is not exported.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared.
- 22P02: `id` is no value of the key's type.
- 42501: The caller lacks EXECUTE.
- 55000: A log is on hold.

Example:
SELECT community_core.audit_changes('members', erasable => true);
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.erase_person('members', '77');
$$;

COMMENT ON FUNCTION verify_erasure(regclass, text, text[]) IS
$$Searches all tables and audit logs for what is left of a person.

It looks for the id in the columns of the map and in those that look like them. It counts with the caller's rights, and
warns of each table that the caller may not read or that row security filters. A table's owner sees all its rows,
even under FORCE ROW LEVEL SECURITY. Rows behind deleted parents are found only in the
30 days after the erasure; without that note it warns.

One warning names the tables whose rows were deleted in the person's transaction and keep their values in the log.
These rows may be other people's.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.
- texts: Texts such as an address. They are found inside any text column, array or JSON string, in any case.

Returns: The number of rows for each column. `found_in` is `table` for live rows, `log` for entries that hold values,
`key` for entries whose key holds the id beside other columns, and `actor` for entries that the person made.

Errors:
- 22004: An argument or a text is NULL.
- 22023: The table is not declared, or a text is empty.
- 22P02: `id` is no value of the key's type.
- 42501: The caller lacks EXECUTE.

Example:
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.verify_erasure('members', '77', '{jo@example.org}');
$$;

COMMENT ON FUNCTION settle_leftovers(text, text) IS
$$Erases or accepts the leftover entries of a table, which `status()` reports as `personal_data_in_log`.

A leftover entry keeps values of a row that is gone, and no erasure will take it. The call searches the log anew. Do not
call it during a reload: people who are still missing count as departed, and an erasure cannot be undone.

Arguments:
- table_name: The name of a table on the map of personal data. The table may have been dropped.
- action: `erase_departed` erases the entries that lead to a person who is gone. `erase_unknown` erases those whose
  person nothing tells, and who may be living. `accept_unknown` keeps these, and later searches leave them out.

Returns: The number of erased or accepted entries.

Errors:
- 22004: An argument is NULL.
- 22023: The action is unknown, or the table is not on the map with an erasable recording.
- 42501: The caller does not own the log.
- 55000: The action erases, and the log is on hold.

Example:
SELECT community_core.audit_changes('members', erasable => true);
INSERT INTO members (id) VALUES (77);
BEGIN;
ALTER TABLE members DISABLE TRIGGER USER;
DELETE FROM members WHERE id = 77;
ALTER TABLE members ENABLE TRIGGER USER;
COMMIT;
SELECT community_core.settle_leftovers('members', 'erase_departed');
$$;

COMMENT ON FUNCTION has_due_erasures() IS
'Internal. Checks whether maintain() has to search for erased people.';

COMMENT ON FUNCTION repeat_erasures() IS
'Internal. Erases the rows of recently erased people that were deleted since, from erasable recordings.';

-- The order of two ids, and the comments of the pair engine.

CREATE FUNCTION canonical_pair(a uuid, b uuid, OUT low uuid, OUT high uuid)
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT LEAST(a, b), GREATEST(a, b)';

COMMENT ON FUNCTION canonical_pair(uuid, uuid) IS
$$Returns two uuids in the order of a canonical pair, `low` before `high`.

Arguments:
- a, b: The two ids. If NULL, the result is NULL.

Errors: None.

Example:
SELECT * FROM community_core.canonical_pair('22222222-2222-4222-8222-222222222222', '11111111-1111-4111-8111-111111111111');
$$;

COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It changes no existing row. It warns about a missing unique key. It ignores the names of the columns in the table's
option `accepted`, which can be set before this call.

It sets both columns NOT NULL, unless the column's
foreign key is ON DELETE SET NULL or SET DEFAULT, or is deferrable without an action. If existing rows cause an error, its
hint contains a statement that lists or swaps them. Calling it again repairs the trigger and the constraint.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- a, b: Two columns of the same sortable type.

Errors:
- 22004: A required argument is NULL.
- 23505: A pair exists in both orders and must be unique.
- 23514: A row pairs a person with themself.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The columns have different types.
- 42883: The type is not sortable.
- 42P16: The table has a column for one side, such as `user1_note` beside `user1_id`, or the ids reference different tables.
  Or the ids have roles such as `blocker_id` or `from_id`, and no valid CHECK orders them.
- 55000: An existing row has the larger id first, or an inheritance child is no canonical pair.

Example:
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
INSERT INTO friendships VALUES (9, 4) RETURNING a, b;
$$;

COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
$$Inserts a match exactly when two people have said yes to each other in the same scope.

The transaction that stores the second yes inserts the match. Until then, a yes can be withdrawn. The extension never
deletes a match. If one person withdraws in the transaction that deletes a match, that person can renew it alone.
Otherwise each yes that stood must be withdrawn and given again.

Choices that already exist are matched only if `matches` is empty. Otherwise two yeses without a match count as an ended
match, and a warning shows how to match them. Each pair in which somebody says yes has a row in the internal
table `<choices>_mutual` (the side table), which only the owner can read.

Calling it again repairs the triggers, including after a rename. Like a migration that rewrites the choices, it also
creates the matches that the side table has not recorded, for example after a bulk load that bypassed the triggers.
Deleted matches do not return, unless `matches` is empty and the side table is lost or the ids have changed. The call never moves the side table.
To move it to another schema, call `drop_mutual_choice` first.

If the side table is in the same schema as the choices, PostgreSQL refuses to drop it separately. A dump does not preserve
this protection, so after a restore `doctor()` reports the table until `maintain()` or `protect_side_tables()` has run.
In a separate schema, only DROP with CASCADE can remove the side table. That raises a warning, and no matches are created
until you repeat this call.

A later choice fails with 23514 if a person chooses themself. Under REPEATABLE READ and SERIALIZABLE, it fails with
40001 if the other person chose at the same time.

Arguments:
- choices: An ordinary table owned by the caller, unique on (scope, chooser, target).
- scope: Columns of both tables that must be equal in the two choices, such as an event's id. Pass `'{}'` for none.
- chooser: The column of the person who chooses.
- target: The column of the chosen person.
- choice: A boolean column, in which true means yes.
- matches: A table of the same owner, unique on (scope, a, b). A CHECK, such as that of `create_canonical_pair`, must
  enforce a < b. Its other columns need a default or must allow NULL.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The column types are incompatible.
- 42P07: The name of the side table is taken.
- 42P16: A column is nullable, or `chooser` and `target` reference different tables.
- 55000: A constraint or default is missing, or `choices` has partitions or children.

Example:
SELECT community_core.create_mutual_choice('choices', '{event_id}', 'chooser', 'target', 'yes', 'matches');
INSERT INTO choices VALUES (1, 4, 9, true), (1, 9, 4, true), (1, 4, 7, true);
SELECT * FROM matches;
$$;

COMMENT ON FUNCTION drop_canonical_pair(regclass) IS
$$Drops the trigger and the CHECK that `create_canonical_pair` added.

The rows and the NOT NULL constraints are retained.

Arguments:
- table: A table owned by the caller.

Returns: True if the table had a canonical pair.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_canonical_pair('contacts');
$$;

COMMENT ON FUNCTION drop_mutual_choice(regclass) IS
$$Drops the triggers and the side table of `create_mutual_choice`.

The choices and matches are retained.

Arguments:
- choices: A table owned by the caller.

Returns: True if the table had a mutual choice.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_mutual_choice('choices');
$$;

COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
$$Rebuilds the internal side table of a mutual choice from the choices.

Call it if the side table is damaged. The event triggers call it after a change of types.

Arguments:
- choices: A table owned by the caller.
- make_matches: Also inserts the missing matches of pairs in which both people say yes, including deleted ones.
  By default, no match is inserted.

Returns: True if there was a side table.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.rebuild_mutual_choice('choices');
$$;

COMMENT ON FUNCTION canonicalize_pair() IS
'Row trigger BEFORE INSERT OR UPDATE of create_canonical_pair. Puts the values of the two columns that its argument names in order.';
COMMENT ON FUNCTION maintain_mutual_choice() IS
'Statement trigger of create_mutual_choice. Error: 40001 under REPEATABLE READ and SERIALIZABLE if the other person chose at the same time.';

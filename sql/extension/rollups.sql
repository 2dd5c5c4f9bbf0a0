-- Validates rollups. It is a procedure, because only a procedure can commit between batches.

CREATE PROCEDURE validate_rollups(parent regclass DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    step      record;
    place     text[];
    checked   bigint := 0;
    corrected bigint := 0;
    expected  bigint;
    told      timestamptz := '-infinity';
BEGIN
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('validate_rollups');
    END IF;
    LOOP
        COMMIT;
        SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
        -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
        SELECT * INTO step FROM community_core.validate_rollups_step(parent, place);
        EXIT WHEN NOT FOUND;
        place := step.next;
        checked := checked + step.checked;
        corrected := corrected + step.corrected;
        IF place IS NULL THEN
            RAISE NOTICE 'validated %: replaced % stored values in % parents', step.rollups, corrected, checked;
            checked := 0;
            corrected := 0;
        ELSIF step.checked > 0 AND cardinality(place) > 1 AND told < clock_timestamp() - interval '1 second' THEN
            -- The name of a rollup begins with its parent's. A table that was never analyzed has no reltuples.
            SELECT sum(CASE WHEN leaf.reltuples > 0 THEN leaf.reltuples::bigint ELSE pg_stat_get_live_tuples(leaf.oid) END)
            INTO expected
            FROM pg_class p, pg_class leaf
            WHERE p.relkind IN ('r', 'p') AND starts_with(step.rollups, format('%s.%I.', p.relnamespace::regnamespace, p.relname))
              AND leaf.oid = ANY (p.oid || ARRAY(SELECT relid::oid FROM pg_partition_tree(p.oid))) AND leaf.relkind = 'r';
            RAISE NOTICE 'validating %: this call has checked % of about % parents', step.rollups, checked, greatest(expected, checked);
            told := clock_timestamp();
        END IF;
    END LOOP;
END
$$;

COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

The caller must own both tables. Clients that write to the child need no privileges on the parent. A notice reports how
many stored values were replaced. Call the function again to repair or change the rollup.

It warns about a missing index, another trigger that writes the column, and a function used by the parent that needs a search
path. It also warns if the column has a unique index or a foreign key that can block a deletion, if rollups form a cycle
of tables, or if the parent's rollups differ in `at_commit`.

Arguments:
- parent: The table that stores the value.
- column: The parent's column that stores the value. Without child rows, a count or sum is 0. Other aggregates use the
  column's default if it is a constant, and NULL otherwise.
- aggregate: `count(*)`, `count(x)`, `count(DISTINCT x)`, `sum(x)`, `avg(x)`, `min(x)`, `max(x)`, `first(x ORDER BY y)` or
  `last(x ORDER BY y)`. `x` and `y` are immutable expressions over the child's columns. `first` and `last` give the value
  of that row, even if it is NULL, and the child's primary key breaks ties. Each aggregate can have `FILTER (WHERE …)`.
  Except for `first` and `last`, it can be wrapped in `coalesce(…, constant)`, if the constant equals the value without child rows.
- child: The table whose rows are aggregated.
- child_key, parent_key: The columns by which a child refers to its parent. NULL means those of the one foreign key
  between the tables. Without a foreign key, `child_key` is required, and `parent_key` defaults to the primary key.
  If that key is an identity or has a volatile default, as in `user_stats (id serial, user_id UNIQUE REFERENCES users)`, a
  unique foreign key to the columns that `child_key` references is used instead. In other cases,
  `parent_key` is required if another unique key could be meant.
  To copy a value from a referenced row, pass that row's table as the child, and both keys. `parent_key` need not be unique
  for `min`, `max`, `first` and `last`, if `child_key` is unique, and the parent has a primary key that is not deferrable
  and excludes the column. Such a copy compares the keys under the collation of `child_key`.
- filter: A condition on the child's columns. Only matching rows are included. NULL includes all rows. If the
  aggregate has FILTER too, a row must match both conditions.
- protect: Ignore any value that an INSERT or UPDATE assigns to the column, even from the owner. Foreign key actions
  still apply.
- at_commit: Defer the parent's update until the transaction commits. Until then, the transaction sees the old value.
  This has no benefit if each statement is its own transaction.
- validate: Count the existing rows now, blocking writes, and also row locks and foreign key checks on the parent. For
  large tables, pass false and call `validate_rollups` later. Until then, each write
  recounts the parent rows that it affects, `status()` reports the rollup, and `verify_counters` skips it.

Errors:
- 0A000: The aggregate is not in the list, `coalesce` has another constant, the child is a partition, or a table takes part in inheritance or has ON COMMIT
  DELETE ROWS. Or a column is virtual, or a comparison such as IS DISTINCT FROM cannot use the operator of its type.
- 22004: A required argument is NULL.
- 22023: The column's default is not 0 for a count or a sum, or a NOT NULL column has no constant default.
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own both tables, or a partition of the child has another owner.
- 42703: A column does not exist.
- 42710: The column already aggregates other rows.
- 42804: A column or a value has the wrong type. An average needs `numeric(10, 0)` instead of `integer` to be rounded.
- 42830: The tables do not have exactly one foreign key, or the parent's key is ambiguous, or it is not unique and the
  rollup cannot copy a value. Or the column has a foreign key with ON DELETE CASCADE.
- 42P01: An expression refers to another table.
- 42P17: An expression is not immutable, or has a subquery or a literal such as `'now'`.
- 55000: The column's first rollup is a count or sum, and would remove more than half of the stored total.
- 55P03: Concurrent transactions kept the tables from being free together.

Example:
SELECT community_core.create_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
INSERT INTO replies VALUES (3, 2, 7, '2026-02-01');
SELECT id, last_reply_at FROM topics ORDER BY id;
$$;

COMMENT ON FUNCTION compare_rollup(regclass, text, text, regclass, text[], text[], text) IS
$$Returns the parents whose stored value `create_rollup` would replace.

It changes nothing and blocks no writer.

Arguments:
- parent, column, aggregate, child, child_key, parent_key, filter: As for `create_rollup`.

Returns: The parent's key, the stored value and the correct value, as strings.

Errors: Those of `create_rollup` about its arguments.

Example:
SELECT * FROM community_core.compare_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
$$;

COMMENT ON FUNCTION drop_rollup(regclass, text) IS
$$Removes a rollup, counter, sum or average. The column keeps its last values and becomes writable again.

Arguments:
- parent, column: The table and the column that store the value.

Errors:
- 22004: An argument is NULL.
- 42501: The caller does not own the table.
- 42704: The column is not a rollup.

Example:
SELECT community_core.drop_rollup('topics', 'reply_count');
SELECT count(*) FROM community_core.rollups('topics');
$$;

COMMENT ON FUNCTION rollups(regclass) IS
$$Lists the rollups of a table, including its counters, sums and averages.

Arguments:
- parent: The table that stores the values. NULL means all tables.

Returns: The arguments of each rollup. In expressions, `t` is the child table. `problem` is NULL, or the reason why the rollup
cannot work. `definition` is the statement that recreates it, restoring its triggers and its values.

Errors: None.

Example:
SELECT column_name, aggregate, child, protect, at_commit, validated FROM community_core.rollups('topics');
$$;

COMMENT ON PROCEDURE validate_rollups(regclass) IS
$$Backfills the rollups that were created with `validate => false`, while other sessions continue to write.

It commits after every 1,000 parent rows and reports its progress in notices, with an estimated total. After an
interruption, the next call resumes where it stopped. A batch that is blocked by a lock backs off and retries. The last
step cancels any autovacuum that is running on the child table.

Arguments:
- parent: The table that stores the values. NULL means each table that the caller owns.

Errors:
- 2D000: The call is inside a transaction block.
- 42501: The caller does not own the table.
- 55P03: Another transaction has held a lock for about a minute.

Example:
CALL community_core.validate_rollups('topics');
SELECT id, reply_count FROM topics ORDER BY id;
$$;

COMMENT ON FUNCTION validate_rollups_step(regclass, text[]) IS
'Internal. Runs one batch of validate_rollups, in its own transaction. For after, pass next from the previous batch, or NULL to resume at the stored position. A batch that is blocked by a lock returns the same position. Returns no row when all rollups are validated.';
COMMENT ON FUNCTION require_commits(text) IS
'Internal. Raises 2D000 unless the calling procedure can commit. A role with the grants of an earlier release lacks EXECUTE on it, so the procedures check that first.';

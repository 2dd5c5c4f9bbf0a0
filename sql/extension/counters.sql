-- Shorthands for create_rollup and drop_rollup. Each has one form for a composite key, and one for a
-- single column, from which string_to_array makes an array of one element, or NULL of NULL.
-- The create functions have no search path of their own, because a filter is resolved under the caller's.

CREATE FUNCTION create_counter(
    child regclass, child_keys text[], parent regclass, counter text, parent_keys text[], filter text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_rollup(parent, counter, 'count(*)', child, child_keys, parent_keys, filter)
$$;

CREATE FUNCTION create_counter(
    child regclass, child_key text, parent regclass, counter text, filter text DEFAULT NULL, parent_key text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_counter(child, pg_catalog.string_to_array(child_key, ''), parent, counter,
                                         pg_catalog.string_to_array(parent_key, ''), filter)
$$;

CREATE FUNCTION create_sum(
    child regclass, child_keys text[], value text, parent regclass, sum text, parent_keys text[], filter text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_rollup(parent, sum, pg_catalog.format('sum(t.%I)', value), child, child_keys, parent_keys, filter)
$$;

CREATE FUNCTION create_sum(
    child regclass, child_key text, value text, parent regclass, sum text, filter text DEFAULT NULL,
    parent_key text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_sum(child, pg_catalog.string_to_array(child_key, ''), value, parent, sum,
                                     pg_catalog.string_to_array(parent_key, ''), filter)
$$;

CREATE FUNCTION create_average(
    child regclass, child_keys text[], value text, parent regclass, average text, parent_keys text[],
    count text DEFAULT NULL, filter text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_rollup(parent, count, pg_catalog.format('count(t.%I)', value), child, child_keys, parent_keys, filter)
    WHERE count IS NOT NULL;
    SELECT community_core.create_rollup(parent, average, pg_catalog.format('avg(t.%I)', value), child, child_keys, parent_keys, filter)
$$;

CREATE FUNCTION create_average(
    child regclass, child_key text, value text, parent regclass, average text, count text DEFAULT NULL,
    filter text DEFAULT NULL, parent_key text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_average(child, pg_catalog.string_to_array(child_key, ''), value, parent, average,
                                         pg_catalog.string_to_array(parent_key, ''), count, filter)
$$;

-- A migration that names another child or key must not drop the column's present rollup.
CREATE FUNCTION drop_counter(child regclass, child_keys text[], parent regclass, counter text)
RETURNS void STRICT LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF EXISTS (SELECT FROM community_core.rollups(drop_counter.parent) r
               WHERE r.column_name = counter AND (r.child::regclass, r.child_key) <> (drop_counter.child, child_keys)) THEN
        RAISE undefined_object USING
            MESSAGE = format('column "%s" of %s counts no rows of %s by this key', counter, parent, child),
            HINT = 'SELECT * FROM community_core.rollups()';
    END IF;
    PERFORM community_core.drop_rollup(parent, counter);
END
$$;

CREATE FUNCTION drop_counter(child regclass, child_key text, parent regclass, counter text)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.drop_counter(child, pg_catalog.string_to_array(child_key, ''), parent, counter)
$$;

COMMENT ON FUNCTION create_counter(regclass, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the number of its child rows.

It calls `create_rollup` with the aggregate `count(*)` and the default options, so direct writes to the column are
ignored. Calling it again repairs the counter.

Arguments:
- child: The table whose rows are counted.
- child_key: The child's column that refers to the parent.
- parent: The table that stores the value.
- counter: The parent's column for the count.
- filter: A condition on the child's columns. Only matching rows are counted. NULL counts all rows.
- parent_key: The unique column of the parent that `child_key` refers to. NULL means the column that the foreign key
  references, or else `id`.

Errors: Those of `create_rollup`.

Example:
SELECT community_core.create_counter('comments', 'post_id', 'posts', 'comment_count', filter => 'deleted_at IS NULL');
INSERT INTO comments (id, post_id) VALUES (4, 2);
SELECT id, comment_count FROM posts ORDER BY id;
$$;

COMMENT ON FUNCTION create_counter(regclass, text[], regclass, text, text[], text) IS
$$Maintains a count for a composite key.

Arguments:
- child, parent, counter, filter: As for a single-column key.
- child_keys, parent_keys: The columns of the key, in the same order on both sides. A child with a NULL in its key has
  no parent.

Errors: Those of `create_counter` for a single-column key.

Example:
SELECT community_core.create_counter('points', ARRAY['org', 'person'], 'members', 'awards', ARRAY['org', 'person']);
SELECT org, person, awards FROM members;
$$;

COMMENT ON FUNCTION create_sum(regclass, text, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the sum of a column of its child rows.

NULL values are ignored. Without child rows, the sum is 0.

Arguments:
- child, child_key, parent, filter, parent_key: As for `create_counter`.
- value: The child's column to add up: smallint, integer, bigint or numeric.
- sum: The parent's column for the sum.

Errors: Those of `create_counter`. A value of another type raises 42804.

Example:
SELECT community_core.create_sum('ratings', 'post_id', 'stars', 'posts', 'stars');
SELECT id, stars FROM posts ORDER BY id;
$$;

COMMENT ON FUNCTION create_sum(regclass, text[], text, regclass, text, text[], text) IS
$$Maintains a sum for a composite key.

Arguments:
- child, value, parent, sum, filter: As for a single-column key.
- child_keys, parent_keys: The columns of the key, in the same order on both sides.

Errors: Those of `create_sum` for a single-column key.

Example:
SELECT community_core.create_sum('points', ARRAY['org', 'person'], 'amount', 'members', 'total', ARRAY['org', 'person']);
SELECT org, person, total FROM members;
$$;

COMMENT ON FUNCTION create_average(regclass, text, text, regclass, text, text, text, text) IS
$$Keeps a column of a parent table equal to the average of a column of its child rows.

If there are no values, the average is the column's default. Each change rereads the parent's child rows, unless the
parent also stores their sum and count.

Arguments:
- child, child_key, parent, filter, parent_key: As for `create_counter`.
- value: The child's column to average: smallint, integer, bigint or numeric.
- average: The parent's column for the average.
- count: The parent's column for the number of values. If NULL, no count is stored.

Errors: Those of `create_sum`.

Example:
SELECT community_core.create_average('ratings', 'post_id', 'stars', 'posts', 'rating', count => 'rating_count');
SELECT id, rating, rating_count FROM posts ORDER BY id;
$$;

COMMENT ON FUNCTION create_average(regclass, text[], text, regclass, text, text[], text, text) IS
$$Maintains an average for a composite key.

Arguments:
- child, value, parent, average, count, filter: As for a single-column key.
- child_keys, parent_keys: The columns of the key, in the same order on both sides.

Errors: Those of `create_sum`.

Example:
SELECT community_core.create_average('points', ARRAY['org', 'person'], 'amount', 'members', 'mean', ARRAY['org', 'person']);
SELECT org, person, mean FROM members;
$$;

COMMENT ON FUNCTION drop_counter(regclass, text, regclass, text) IS
$$Removes a counter, sum or average. The column keeps its last values.

It calls `drop_rollup`. A call with a NULL argument does nothing.

Arguments:
- child, child_key, parent: As in the call that created it.
- counter: The parent's column.

Errors:
- 42501: The caller does not own the table.
- 42704: The counter does not exist.

Example:
SELECT community_core.drop_counter('likes', 'post_id', 'posts', 'like_count');
SELECT count(*) FROM community_core.counters('posts');
$$;

COMMENT ON FUNCTION drop_counter(regclass, text[], regclass, text) IS
$$Removes a counter, sum or average that has a composite key.

Arguments:
- child, child_keys, parent: As in the call that created it.
- counter: The parent's column.

Errors:
- 42501: The caller does not own the table.
- 42704: The counter does not exist.

Example:
SELECT community_core.drop_counter('points', ARRAY['org', 'person'], 'members', 'entries');
SELECT count(*) FROM community_core.counters('members');
$$;

COMMENT ON FUNCTION counters(regclass) IS
$$Lists the counters, sums, averages and other rollups of a table.

Arguments:
- parent: The table that stores the values. NULL means all tables.

Returns: The tables and their keys, the column, its kind, value and filter. `problem` is NULL, or the reason why the
counter cannot work.

Errors: None.

Example:
SELECT child, child_key, counter, kind, problem FROM community_core.counters('posts');
$$;

COMMENT ON FUNCTION verify_counters(regclass) IS
$$Returns one row for each stored value that differs from a recount, or no rows if all values are correct.

It skips rollups that have not been validated, and tables that `catch_up` has yet to recount. `stored` and `actual` are
NULL if the value is not a number.

Arguments:
- parent: The table that stores the values. NULL means each table that the caller owns.

Errors:
- 42501: The caller does not own the table.

Example:
SELECT * FROM community_core.verify_counters('posts');
$$;

COMMENT ON FUNCTION counter_drift(integer) IS
$$Checks a sample of parent rows for monitoring, and counts those whose stored value is wrong.

The sample consists of whole table pages, and each call chooses different pages.

Arguments:
- parents: The approximate sample size for each of the caller's counters. The sample is smaller if parents average more
  than 100 child rows. Nothing is checked if one parent's child rows exceed 10,000 times this number.

Errors:
- 22004: A required argument is NULL.
- 22023: `parents` is below 1.

Example:
SELECT * FROM community_core.counter_drift() WHERE wrong > 0;
$$;

COMMENT ON FUNCTION recount_counters(regclass, bigint) IS
$$Corrects the values that `verify_counters` reports, while other sessions continue to write.

It locks only the parent rows with wrong values, until the transaction ends. If there are many, call it repeatedly with
`at_most` until it returns 0.

Arguments:
- parent: The table that stores the values. NULL means each table that the caller owns.
- at_most: The maximum number of parent rows to lock. NULL means all.

Returns: The number of corrected parents.

Errors:
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own the table.

Example:
SELECT community_core.recount_counters('posts', 10000);
$$;

COMMENT ON FUNCTION maintain_counter() IS
'Trigger function of a counter''s child. create_rollup attaches it.';
COMMENT ON FUNCTION maintain_new_parent() IS
'Trigger function of a counter''s parent, which protects rollup columns and recounts rows that are new or have a new key. create_rollup attaches it.';

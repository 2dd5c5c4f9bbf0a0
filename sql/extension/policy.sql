-- The comment of memoized, with which a policy checks a parent once for all rows that share it.

COMMENT ON FUNCTION memoized(regprocedure, uuid) IS
$$Returns `condition(key)`, and calls the condition once for each distinct key in a query.

Use it in a row-level security policy to avoid repeating the same check for rows that share a parent.

Arguments:
- condition: A stable or immutable function from uuid to boolean.
- key: A column, or an expression with one. If NULL, the result is NULL.

Errors:
- 22023: The condition is another kind of function.
- 42501: The caller cannot call the condition by its name.

Example:
SELECT count(*) FROM posts WHERE community_core.memoized('is_open(uuid)', space_id);
$$;

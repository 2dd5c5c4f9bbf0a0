-- Applies retention policies. It is a procedure, because only a procedure can commit between
-- batches.

CREATE PROCEDURE apply_retention(
    batch int DEFAULT 10000, now timestamptz DEFAULT now(), INOUT counts jsonb DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    run     CONSTANT uuid := pg_catalog.gen_random_uuid();
    policy  record;
    treated bigint;
    refused bigint;
    last    text;
    failure text;
    total   bigint;
    stayed  bigint;
    reason  text;
    -- The rows that each policy has to treat. Only a call that fills a batch counts them, and only once.
    due     jsonb;
    label   text;
    hint    text;
BEGIN
    -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    counts := '{}';
    FOR policy IN SELECT * FROM community_core.retention_policies() LOOP
        IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
            PERFORM community_core.require_commits('apply_retention');
        END IF;
        label := policy.table_name || ' ' || policy.policy;
        total := 0;
        stayed := 0;
        reason := NULL;
        last := NULL;
        LOOP
            BEGIN
                SELECT b.* INTO treated, refused, last, failure
                FROM community_core.apply_retention_batch(policy.target, policy.policy, batch, now, run, last) AS b;
            EXCEPTION WHEN OTHERS THEN
                -- The transaction cannot safely continue after a failed allocation. A full lock table and our own
                -- refusals have the same SQLSTATE, but they have a hint.
                GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
                IF SQLSTATE = '53200' AND hint = '' THEN
                    RAISE;
                END IF;
                -- The table was dropped meanwhile, or its log cannot be written.
                treated := 0;
                refused := 0;
                last := NULL;
                failure := SQLERRM;
            END;
            COMMIT;
            PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            total := total + treated;
            stayed := stayed + refused;
            reason := coalesce(reason, failure);
            EXIT WHEN last IS NULL;
            CONTINUE WHEN total + stayed < batch;
            IF due IS NULL THEN
                BEGIN
                    PERFORM set_config('lock_timeout', '100ms', true);
                    SELECT jsonb_object_agg(d.key, d.rows + CASE d.key WHEN label THEN total ELSE 0 END) INTO due
                    FROM (SELECT r.table_name || ' ' || r.policy AS key, r.rows FROM community_core.retention_due(now) r) AS d;
                EXCEPTION WHEN OTHERS THEN
                    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
                    IF SQLSTATE = '53200' AND hint = '' THEN
                        RAISE;
                    END IF;
                    -- The table of another policy is locked or broken. The work goes on without a total.
                    due := '{}';
                END;
                COMMIT;
                PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            END IF;
            RAISE NOTICE 'retention policy % of %: % rows', policy.policy, policy.table_name,
                concat_ws(' of about ', total, due ->> label);
        END LOOP;
        IF stayed > 0 THEN
            RAISE WARNING 'retention policy % of %: % rows that are due stayed', policy.policy, policy.table_name, stayed
                USING DETAIL = reason,
                      HINT = 'Change the foreign key or trigger that keeps them, or the condition of the policy.';
        ELSIF reason IS NOT NULL THEN
            RAISE WARNING 'retention policy % of % failed: %', policy.policy, policy.table_name, reason;
        END IF;
        -- One policy that fails keeps no other from being applied.
        counts := counts || pg_catalog.jsonb_build_object(label,
            CASE WHEN failure IS NULL THEN pg_catalog.to_jsonb(total) ELSE pg_catalog.to_jsonb(failure) END);
    END LOOP;
END;
$$;

COMMENT ON PROCEDURE apply_retention(int, timestamptz, jsonb) IS
$$Applies the retention policies of the caller's tables, with one transaction for each batch of rows.

Each batch adds an entry to the policy's log. If a policy has at least a full batch of rows, notices report its progress and
an estimated total. Rows that cannot be processed are retained, with a warning.
After a crash, the next call continues the work.

Arguments:
- batch: The number of rows in a transaction.
- now: The time used to decide which rows have expired.
- counts: Returns the number of rows of each policy, or the reason why it failed.

Errors:
- 2D000: The call is inside a transaction block.

Example:
CALL community_core.apply_retention();
$$;

COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
$$Creates a policy that deletes, clears, anonymizes or summarizes rows after a retention period.

Calling it again changes the policy. To change its condition or its columns, pass its `name`. A new policy also erases the
expired values from the table's audit log, unless the table has the option `erase_log`. If that log records whole rows,
a policy that clears or anonymizes columns erases nothing without the option.

Arguments:
- target: An ordinary or partitioned table owned by the caller that is not an audit log.
- age_column: A column of type timestamptz, timestamp (read as UTC) or date. Rows in which it is NULL never expire.
- keep: The retention period. It must be at least an hour, and a whole number of minutes if it is under a day.
- action: `delete`, `null`, `anonymize` or `summarize`.
- columns: For `null`, a list of columns. For `anonymize`, an object that maps columns to SQL expressions. For `summarize`,
  an object that maps columns of `summary` to SQL expressions: count, sum, min and max are accumulated, and the others are
  the unique key.
- summary: The table that `summarize` writes.
- condition: An SQL condition that a row must also meet. Names in expressions are resolved by this call.
- log: The audit log, in the table's schema, that records each batch. It is created if it is missing.
- name: The policy's name, 1 to 53 bytes long and unique within the table. NULL means `<action>_<age_column>`.

Returns: The policy's name.

Errors:
- 0A000: A comparison such as IS DISTINCT FROM cannot use the operator of its type, as with `citext`.
- 22004: A required argument is NULL.
- 22023: The combination of arguments is invalid. Or an `anonymize` expression such as `now()` would rewrite the rows in every
  run: it reads the current time but not its own column, and the policy writes neither its age column nor one of its condition.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42710: The call has no `name`, and would replace a policy with other columns or another condition.
- 42804: The age column has an unsupported type.
- 42809: The relation is not a table.
- 42P17: An expression has a literal such as `'now'`, which would become a fixed time.
- 55000: The table is an audit log, or a summary would miss rows that a cascade deletes from the same table.

Example:
SELECT community_core.create_retention_policy('messages', 'created_at', '90 days', 'null', '["body"]');
$$;

COMMENT ON FUNCTION drop_retention_policy(regclass, text) IS
$$Drops a retention policy. Its log is retained.

Arguments:
- target: A table owned by the caller.
- policy: The name that `create_retention_policy` returned.

Returns: True if the policy existed.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_retention_policy('magic_links', 'delete_expires_at');
$$;

COMMENT ON FUNCTION has_retention_policy(regclass, text) IS
$$Internal. Checks whether a table has a retention policy of the given name.

Arguments:
- target: The table. If NULL, the result is NULL.
- policy: The name that `create_retention_policy` returned.

Errors: None.

Example:
SELECT community_core.has_retention_policy('magic_links', 'delete_expires_at');
$$;

COMMENT ON FUNCTION retention_policies() IS
$$Lists the retention policies of the caller's tables.

Errors: None.

Example:
SELECT table_name, policy, keep, action FROM community_core.retention_policies();
$$;

COMMENT ON FUNCTION retention_due(timestamptz, bigint) IS
$$Counts the rows that are past their retention period, for each retention policy of the caller's tables.

Arguments:
- now: The time used to decide which rows have expired.
- at_most: Stop counting at this number of rows. NULL counts all.

Errors:
- 22004: `now` is NULL.
- 2201W: `at_most` is negative.
- 40001: Under REPEATABLE READ, another transaction has rewritten a table.

Example:
SELECT table_name, policy, rows, oldest FROM community_core.retention_due();
$$;

COMMENT ON FUNCTION apply_retention_batch(regclass, text, int, timestamptz, uuid, text) IS
$$Applies a retention policy to one batch of rows and records it, in the caller's transaction.

Rows that other sessions have locked are skipped until the next run.

Arguments:
- target: A table owned by the caller.
- policy: The name that `create_retention_policy` returned.
- batch: The maximum number of rows to process.
- now: The time used to decide which rows have expired.
- run: An id that groups the log entries of one run.
- after: The result `last` of the previous batch. NULL begins with the oldest row.

Returns: The number of rows that were deleted or changed, and the number that could not be. `last` is NULL if no row had
expired. `failure` explains why rows were retained or the policy failed.

Errors:
- 22004: A required argument is NULL.
- 22023: `batch` is below 1.
- 42501: The caller does not own the table.
- 42704: The policy does not exist.
- 55000: The table is an audit log.

Example:
SELECT treated, stayed, failure
FROM community_core.apply_retention_batch('magic_links', 'delete_expires_at', 1000, now(), gen_random_uuid());
$$;

COMMENT ON FUNCTION retention_policy() IS
'Trigger function of retention policies. The trigger''s argument stores the policy. It fires before TRUNCATE and does nothing.';

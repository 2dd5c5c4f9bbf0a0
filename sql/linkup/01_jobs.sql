-- Keeps one row that cannot be processed, for example because the application's trigger refuses its
-- update, from stopping a job of maintain() for all other rows.

CREATE TABLE @private@.skipped_rows (
    step   text NOT NULL,
    row_id uuid NOT NULL,
    error  text NOT NULL,
    CONSTRAINT skipped_rows_pkey PRIMARY KEY (step, row_id)
);
COMMENT ON TABLE @private@.skipped_rows IS
    'The rows for which a step of a job failed in its last run. status() reports them.';

-- The first attempt covers all rows, because a subtransaction for each row would slow down other
-- sessions. Lock timeouts and serialization failures are no fault of a row, and end the job.
--
-- So does a failed allocation, after which the transaction cannot safely continue. A full lock table
-- has the same SQLSTATE, but is harmless. Unlike an error of the allocator, it has a hint.
CREATE OR REPLACE FUNCTION @private@.run_step(step text, statements text, ids uuid[], at timestamptz)
RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    row_id    uuid;
    processed bigint := 0;
    hint      text;
BEGIN
    DELETE FROM @private@.skipped_rows s WHERE s.step = run_step.step;
    IF ids = '{}' THEN
        RETURN 0;
    END IF;
    BEGIN
        EXECUTE statements USING ids, at;
        RETURN cardinality(ids);
    EXCEPTION WHEN transaction_rollback OR lock_not_available THEN RAISE;
              WHEN OTHERS THEN
                  GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
                  IF SQLSTATE = '53200' AND hint = '' THEN
                      RAISE;
                  END IF;
    END;

    FOREACH row_id IN ARRAY ids LOOP
        BEGIN
            EXECUTE statements USING ARRAY[row_id], at;
            processed := processed + 1;
        EXCEPTION WHEN transaction_rollback OR lock_not_available THEN RAISE;
                  WHEN OTHERS THEN
                      GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
                      IF SQLSTATE = '53200' AND hint = '' THEN
                          RAISE;
                      END IF;
                      INSERT INTO @private@.skipped_rows VALUES (step, row_id, SQLERRM) ON CONFLICT DO NOTHING;
        END;
    END LOOP;
    RETURN processed;
END;
$$;
COMMENT ON FUNCTION @private@.run_step(text, text, uuid[], timestamptz) IS
    'Internal. Runs statements with ids as $1 and at as $2, skips the rows for which they fail, and returns the number of the others. Volatile.';

CREATE OR REPLACE FUNCTION check_skipped_rows()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@: $name$ || s.step, 'warn', count(*)::numeric, 'rows',
           format('maintain() could not %s, such as %s', s.step, min(s.row_id || ': ' || s.error)),
           'CALL community_core.maintain()' || @private@.sql_comment('Remove the cause of the error first.')
    FROM @private@.skipped_rows s GROUP BY s.step;
$$;
COMMENT ON FUNCTION check_skipped_rows() IS
    'Internal. Reports the rows that the jobs have skipped after an error. Stable. For community_core.status().';

-- The status as Prometheus metrics, and the procedure for recurring work.

CREATE FUNCTION @extschema@.metrics() RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH status AS MATERIALIZED (
        SELECT s.*, format('{database="%s",check="%s",object="%s"}', e.database, s.check_name, e.object) AS labels
        FROM @extschema@.status() s CROSS JOIN LATERAL (
            SELECT replace(replace(replace(t.text, E'\\', E'\\\\'), '"', E'\\"'), E'\n', E'\\n') FROM (VALUES (current_database()::text)) AS t (text)) AS d (database)
        CROSS JOIN LATERAL (
            SELECT d.database, replace(replace(replace(coalesce(s.object, ''), E'\\', E'\\\\'), '"', E'\\"'), E'\n', E'\\n')) AS e (database, object)
    ), family AS (
        SELECT 'community_core_level' AS name, 'The level of each check: 0 ok, 1 warn, 2 error.' AS help,
               s.labels, CASE s.level WHEN 'ok' THEN 0 WHEN 'warn' THEN 1 ELSE 2 END::numeric AS value
        FROM status s
        UNION ALL
        SELECT format('community_core_%s_%s', s.check_name, s.unit), format('The value of %s in status(), in %s.', s.check_name, s.unit), s.labels, s.value
        FROM status s WHERE s.unit <> 'version' AND s.value IS NOT NULL
    )
    SELECT string_agg(lines, '' ORDER BY name COLLATE "C")
    FROM (SELECT f.name, format(E'# HELP %1$s %2$s\n# TYPE %1$s gauge\n', f.name, f.help)
                 || string_agg(format(E'%s%s %s\n', f.name, f.labels, trim_scale(f.value)), '' ORDER BY f.labels COLLATE "C") AS lines
          FROM family f GROUP BY f.name, f.help) AS families;
$$;

COMMENT ON FUNCTION @extschema@.metrics() IS
$$Returns `status()` in the text format of Prometheus.

Returns: `community_core_level` is 0 for ok, 1 for warn and 2 for error. `community_core_<check>_<unit>` is the value of
a check. The labels are `database`, `check` and `object`.

Errors: None.

Example:
SELECT line FROM string_to_table(community_core.metrics(), E'\n') AS line WHERE line LIKE '# % community_core_level %';
$$;

-- A procedure, because only a procedure can commit between tasks. It names no operator, so the
-- caller's search path is harmless.
CREATE PROCEDURE @extschema@.maintain(time_limit interval DEFAULT '10 minutes')
LANGUAGE plpgsql AS $$
BEGIN
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('maintain');
    END IF;
    -- Inside a transaction block, this fails before the run takes its lock.
    COMMIT;
    PERFORM @extschema@.begin_maintenance(time_limit);
    LOOP
        COMMIT;
        EXIT WHEN NOT @extschema@.continue_maintenance();
    END LOOP;
END;
$$;

COMMENT ON PROCEDURE @extschema@.maintain(interval) IS
$$Does the recurring work that is due, with one transaction for each task or batch.

It ends expired offers, holds and sanctions, runs refreshes and applies retention. Then it checks counters and audit
logs: the new rows, and enough of the others to cover them in a day. A task that fails or never finishes becomes a row of
`status()`. While another session runs it, the call returns at once with a notice.

Arguments:
- time_limit: The running step is rolled back after this time. The next call begins with the tasks that were not reached.
  NULL means no limit.

Errors:
- 2D000: The call is inside a transaction block.
- 25006: The server is a standby.
- 55000: A restore is running or incomplete.

Example:
CALL community_core.maintain();
SELECT count(*) AS errors FROM community_core.status() WHERE level = 'error';
$$;

COMMENT ON FUNCTION begin_maintenance(interval) IS
'Internal. Takes the lock of maintain() and plans its run, unless another session has the lock. For maintain().';
COMMENT ON FUNCTION continue_maintenance() IS
'Internal. Does the next step of the run that begin_maintenance planned. Returns false when the run is over. For maintain(), which commits between two calls.';

CREATE FUNCTION @extschema@.note_lost_commits(note text) RETURNS TABLE (audit_logs bigint, benchmarks bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF (note ~ '[^[:space:]]') IS NOT TRUE THEN
        RAISE EXCEPTION 'the note is empty'
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Say what happened and when, for example the time of the failover.';
    END IF;
    benchmarks := @extschema@.rest_benchmarks();
    SELECT count(@extschema@.seal_audit_note(l.log::regclass, note)) INTO audit_logs FROM @extschema@.audit_logs() l;
    RETURN NEXT;
END;
$$;

COMMENT ON FUNCTION @extschema@.note_lost_commits(text) IS
$$Records that a failover or a recovery has lost commits.

It seals the note in each audit log of the caller. A checkpoint that covers lost entries still fails, and its verdict quotes
the note. The caller's benchmarks publish nothing for 30 days, because readers may have seen figures that the database has
forgotten.

Arguments:
- note: What happened and when, in at most 10,000 bytes. It can never be erased, so name no person.

Returns: The number of logs that got the note, and of benchmarks that rest.

Errors:
- 22023: The note is empty or too long.

Example:
SELECT * FROM community_core.note_lost_commits('Promoted db2 at 03:12 UTC; about 4 seconds of commits are lost.');
$$;

COMMENT ON FUNCTION doctor() IS
$$Returns a health report for people, one row for each line.

It runs the checks of `status()`, with the same privileges, and describes each problem once, errors first. Only SQL is
indented by four spaces or more, and it can be copied from psql. Read the line above a statement before you run it, because
some statements are alternatives. The wording may change between releases, so programs should read `status()`.

Returns: The lines of the report. A healthy database has the single line `No problems found.`

Errors: None.

Example:
CALL community_core.maintain();
CREATE TABLE visits (page text);
CREATE PUBLICATION analytics FOR TABLE visits;
SELECT community_core.doctor();
$$;

COMMENT ON FUNCTION status() IS
$$Runs the health checks, and returns one row for each check and object.

The checks cover versions, missing or disabled triggers, publications that make writes fail, queues, audit logs, benchmarks,
retention, counters and maintenance. Objects that the caller does not own are omitted. The function also runs on a standby.
It skips a table that remains locked for 250 ms, and from then on waits only 5 ms for each lock.

Returns: `check_name` and `object` identify the subject. `level` is `ok`, `warn` or `error`. `value` and `unit` are the
measurement, and `detail` describes it. `hint` is SQL that is safe to run unchanged, one statement at a time. Its comments
contain advice, and the statements that need your decision.

Errors: None.

Example:
ALTER TABLE likes DISABLE TRIGGER USER;
SELECT check_name, object, level FROM community_core.status() WHERE level = 'error';
$$;

COMMENT ON FUNCTION library_version() IS
$$Returns the version of the library that this session has loaded.

The version of the extension is in `pg_extension`.

Errors: None.

Example:
SELECT community_core.library_version();
$$;

COMMENT ON FUNCTION maintenance_tasks() IS
$$Returns the tasks of `maintain()` in their order, as statements.

Errors: None.

Example:
SELECT * FROM community_core.maintenance_tasks();
$$;

COMMENT ON FUNCTION run_maintenance_task(text) IS
'Internal. Runs one of maintenance_tasks() and records when it ended and what it found, a failure included. Returns whether all was well. Volatile. Errors: 22004, 42501. Example: SELECT community_core.run_maintenance_task(''SELECT * FROM community_core.verify_audit()'')';

COMMENT ON FUNCTION side_tables() IS
$$Lists the tables that engines keep beside the caller's tables.

Returns: `problem` is NULL, `missing` or `unprotected`. A schema tool could drop an unprotected side table alone, as
after restoring a dump.

Errors: None.

Example:
SELECT * FROM community_core.side_tables();
$$;

COMMENT ON FUNCTION protect_side_tables() IS
$$Keeps the side tables of the caller's tables from being dropped alone.

A dump does not carry this protection, so call it after a restore.

Returns: The number of side tables that lacked the protection.

Errors: None.

Example:
SELECT community_core.protect_side_tables();
$$;

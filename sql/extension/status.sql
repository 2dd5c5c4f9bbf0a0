-- The status as Prometheus metrics, and the procedure for recurring work.

CREATE FUNCTION @extschema@.metrics() RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH status AS MATERIALIZED (
        SELECT s.*, format('{database="%s",check="%s",object="%s"}', e.database, s.check_name, e.object) AS labels
        FROM @extschema@.status() s CROSS JOIN LATERAL (
            SELECT replace(replace(replace(t.text, '\', '\\'), '"', '\"'), E'\n', '\n') FROM (VALUES (current_database()::text)) AS t (text)) AS d (database)
        CROSS JOIN LATERAL (
            SELECT d.database, replace(replace(replace(coalesce(s.object, ''), '\', '\\'), '"', '\"'), E'\n', '\n')) AS e (database, object)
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
'Returns status() in the text format of Prometheus: community_core_level with 0 for ok, 1 for warn and 2 for error of each check, and community_core_<check>_<unit> with its value. Labels: database, check, object. Stable; takes no transaction id. Example: SELECT community_core.metrics()';

-- A procedure, because only a procedure can commit between tasks. A COMMIT ends the setting of search_path, so it is set again
-- after each: no operator of another role may run with the caller's rights.
CREATE PROCEDURE @extschema@.maintain(time_limit interval DEFAULT '10 minutes')
LANGUAGE plpgsql AS $$
DECLARE
    task     text;
    tasks    text[];
    deadline timestamptz;
    outcome  jsonb;
BEGIN
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    deadline := clock_timestamp() + time_limit;
    tasks := ARRAY(SELECT @extschema@.maintenance_tasks());
    FOREACH task IN ARRAY tasks LOOP
        EXIT WHEN clock_timestamp() > deadline;
        IF task = 'CALL @extschema@.apply_retention()' THEN
            -- It commits after each batch, and records in its own logs what it did.
            CALL @extschema@.apply_retention(counts => outcome);
        ELSE
            WHILE @extschema@.run_maintenance_batch(task) AND (clock_timestamp() > deadline) IS NOT TRUE LOOP
                COMMIT;
                PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            END LOOP;
        END IF;
        COMMIT;
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    END LOOP;
END;
$$;
COMMENT ON PROCEDURE @extschema@.maintain(interval) IS
'Does all recurring work, each task in a transaction of its own: expired offers, holds and sanctions, refreshes, retention, then as many checks of counters and audit logs as time_limit allows, the oldest first. A task that fails is a row of status(). Errors: 2D000 inside a transaction block. Example: CALL community_core.maintain()';

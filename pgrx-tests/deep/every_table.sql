-- Gives each new table a recording and three rollups, and verifies them before the table is dropped.
-- The results go to the server's log, which outlasts a rollback.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE SCHEMA deep;
GRANT USAGE ON SCHEMA deep TO PUBLIC;
CREATE TABLE deep.tables (id oid PRIMARY KEY, test text NOT NULL DEFAULT current_setting('application_name'));

CREATE TABLE deep.first (id int PRIMARY KEY);
SELECT community_core.audit_changes('deep.first');
-- A prepared transaction keeps its lane locked.
SELECT community_core.set_option('deep.audit_log', 'lanes', '8');
GRANT INSERT ON deep.audit_log TO PUBLIC;

-- Returns the name of the table that stores a table's rollups.
CREATE FUNCTION deep.parent_name(child oid) RETURNS text LANGUAGE sql RETURN 'deep_parent_' || child;

-- A create call may refuse a table, but not with an internal error.
CREATE FUNCTION deep.attach(engine text, target regclass, statements text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE statements;
    RAISE LOG 'deep attached % %', engine, target;
EXCEPTION WHEN OTHERS THEN
    RAISE LOG 'deep % % % %: %', CASE SQLSTATE WHEN 'XX000' THEN 'wrong' ELSE 'refused' END,
        current_setting('application_name'), engine, target, SQLERRM;
END
$$;

-- The key is the first column of a usual type. The parents are those keys that the tests use most.
CREATE FUNCTION deep.attach_rollups(child pg_catalog.pg_class) RETURNS void LANGUAGE sql AS $$
    SELECT deep.attach('rollups', child.oid, format($sql$
        CREATE TABLE %1$s (id %2$s PRIMARY KEY, children bigint NOT NULL DEFAULT 0, late bigint NOT NULL DEFAULT 0, greatest %2$s);
        INSERT INTO %1$s (id) SELECT generate_series(-2, 120)::%2$s %6$s;
        ALTER TABLE %1$s OWNER TO %3$s;
        SELECT community_core.create_rollup(%1$L, figure, aggregate, %4$L, child_key => ARRAY[%5$L], parent_key => '{id}', at_commit => figure = 'late')
        FROM (VALUES ('children', 'count(*)'), ('late', 'count(*)'), ('greatest', format('max(%%I)', %5$L))) AS rollups (figure, aggregate)$sql$,
        CASE child.relpersistence WHEN 't' THEN 'pg_temp.' ELSE 'deep.' END || deep.parent_name(child.oid),
        atttypid::regtype, child.relowner::regrole, child.oid::regclass, attname,
        CASE WHEN attcollation <> 0 THEN 'UNION SELECT chr(generate_series(97, 122))' END))
    FROM pg_attribute
    WHERE attrelid = child.oid AND attnum > 0 AND atttypid = ANY ('{int2, int4, int8, numeric, float8, text, varchar}'::regtype[])
    ORDER BY attcollation, attnum LIMIT 1
$$;

CREATE FUNCTION deep.verdict(test text, engine text, name text, call text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    fault text;
BEGIN
    EXECUTE format('SELECT min(fault::text) FROM community_core.%s AS fault', call) INTO fault;
    RAISE LOG 'deep % % % %', CASE WHEN fault IS NULL THEN 'right' ELSE 'wrong' END, test, engine, name USING DETAIL = coalesce(fault, '');
EXCEPTION WHEN OTHERS THEN
    RAISE LOG 'deep wrong % % %: %', test, engine, name, SQLSTATE USING DETAIL = SQLERRM;
END
$$;

CREATE FUNCTION deep.verify(target oid) RETURNS void LANGUAGE sql SET search_path = pg_catalog, deep, pg_temp AS $$
    SELECT deep.verdict(t.test, 'rollups', c.relname, format('verify_counters(%L)', deep.parent_name(target)))
    FROM deep.tables t JOIN pg_class c ON c.oid = t.id
    WHERE t.id = target AND to_regclass(deep.parent_name(target)) IS NOT NULL;

    SELECT deep.verdict(t.test, 'recording', c.relname, format('verify_recording(%L)', target))
    FROM deep.tables t JOIN pg_class c ON c.oid = t.id
    WHERE t.id = target AND NOT pg_is_other_temp_schema(c.relnamespace)
      AND EXISTS (SELECT FROM pg_constraint WHERE conrelid = target AND contype = 'p')
      AND EXISTS (SELECT FROM pg_trigger WHERE tgrelid = target AND tgfoid = 'community_core.audit_record'::regproc)
      -- verify_recording refuses a partition of an audited table, and covers it with that table.
      AND NOT EXISTS (SELECT FROM pg_partition_ancestors(target) JOIN pg_trigger ON tgrelid = relid
                      WHERE relid <> target AND tgfoid = 'community_core.audit_record'::regproc);
$$;

CREATE FUNCTION deep.follow() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, deep, pg_temp SET client_min_messages = error SET lock_timeout = '2s' AS $$
DECLARE
    target pg_class;
    parent regclass;
BEGIN
    IF current_setting('deep.busy', true) = 'on' THEN
        RETURN;
    END IF;
    PERFORM set_config('deep.busy', 'on', true);
    IF tg_event = 'ddl_command_start' THEN
        FOR target IN SELECT * FROM pg_class WHERE relname = ANY (regexp_split_to_array(lower(current_query()), '\W+')::name[])
                                               AND (tg_tag = 'DROP TABLE' OR current_query() ~* '\minherits?\M') LOOP
            PERFORM deep.verify(target.oid);
            -- Rollups would refuse the inheritance, and the test would lose its table.
            IF tg_tag <> 'DROP TABLE' THEN
                EXECUTE format('DROP TABLE IF EXISTS %s CASCADE', deep.parent_name(target.oid));
            END IF;
        END LOOP;
    ELSIF tg_event = 'sql_drop' THEN
        FOR parent IN SELECT to_regclass(deep.parent_name(objid)) FROM pg_event_trigger_dropped_objects() WHERE object_type = 'table' LOOP
            CONTINUE WHEN parent IS NULL;
            EXECUTE format('DROP TABLE %s CASCADE', parent);
        END LOOP;
    ELSE
        FOR target IN SELECT * FROM pg_class
                      WHERE oid = ANY (ARRAY(SELECT objid FROM pg_event_trigger_ddl_commands() WHERE classid = 'pg_class'::regclass))
                        AND relkind IN ('r', 'p') AND NOT relispartition AND relnamespace <> 'pg_catalog'::regnamespace LOOP
            parent := to_regclass(deep.parent_name(target.oid));
            IF tg_tag <> 'ALTER TABLE' THEN
                INSERT INTO deep.tables VALUES (target.oid);
                -- About half of the tables with a key record changed columns only.
                PERFORM deep.attach('recording', target.oid, format(
                    $sql$SELECT community_core.audit_changes(%1$L, 'deep.audit_log'), community_core.set_option(%1$L, 'record', %2$L)$sql$,
                    target.oid, CASE WHEN length(target.relname) % 2 = 0 AND target.relhasindex THEN 'changes' END));
                -- A temporary table of this name may have ended with its session, which no entry shows.
                IF target.relpersistence = 't' AND tg_tag = 'CREATE TABLE' THEN
                    EXECUTE format('TRUNCATE %s', target.oid::regclass);
                END IF;
                PERFORM deep.attach_rollups(target);
            ELSIF target.relowner <> (SELECT relowner FROM pg_class WHERE oid = parent) THEN
                EXECUTE format('ALTER TABLE %s OWNER TO %s', parent, target.relowner::regrole);
            END IF;
        END LOOP;
    END IF;
    PERFORM set_config('deep.busy', 'off', true);
END
$$;

-- Event triggers fire in the order of their names: the first before the extension's own, the others after them.
CREATE EVENT TRIGGER a_deep_before ON ddl_command_start
    WHEN TAG IN ('DROP TABLE', 'CREATE TABLE', 'CREATE FOREIGN TABLE', 'ALTER TABLE') EXECUTE FUNCTION deep.follow();
CREATE EVENT TRIGGER deep_dropped ON sql_drop EXECUTE FUNCTION deep.follow();
CREATE EVENT TRIGGER deep_created ON ddl_command_end
    WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'CREATE SCHEMA', 'ALTER TABLE') EXECUTE FUNCTION deep.follow();

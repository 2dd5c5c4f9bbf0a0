-- modules: none
-- slow
-- Random transactions and migrations. The model keeps a copy of the table after each commit, with the numbers of its columns.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE snapshots (at timestamptz, rows jsonb[], names jsonb);
CREATE FUNCTION any_column() RETURNS text LANGUAGE sql AS $$
    SELECT attname FROM pg_attribute WHERE attrelid = to_regclass('things') AND attnum > 1 AND NOT attisdropped ORDER BY random() LIMIT 1 $$;
CREATE FUNCTION dice(sides int) RETURNS int LANGUAGE sql RETURN floor(random() * sides);
CREATE FUNCTION random_statement() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    some_column text := any_column();
    free_name text := (SELECT name FROM unnest('{a,b,c,d,e,f}'::text[]) name WHERE NOT EXISTS (
        SELECT FROM pg_attribute WHERE attrelid = to_regclass('things') AND attname = name) ORDER BY random() LIMIT 1);
    kind int := dice(20);
BEGIN
    RETURN CASE
        WHEN kind = 0 AND free_name IS NOT NULL THEN format('ALTER TABLE things RENAME %I TO %I', some_column, free_name)
        WHEN kind = 1 AND free_name IS NOT NULL THEN
            format('ALTER TABLE things ADD %I int DEFAULT %s', free_name, (ARRAY['NULL', '7', 'dice(9)'])[1 + dice(3)])
        WHEN kind = 2 THEN format('ALTER TABLE things DROP %I, ADD %1$I int DEFAULT 3', some_column)
        WHEN kind = 3 THEN format('ALTER TABLE things ALTER %I TYPE bigint', some_column)
        WHEN kind < 8 THEN format('INSERT INTO things (id, %I) VALUES (%s, %s) ON CONFLICT DO NOTHING', some_column, dice(8), dice(3))
        WHEN kind < 10 THEN format('DELETE FROM things WHERE id = %s', dice(8))
        WHEN kind < 12 THEN
            format('UPDATE things SET id = %s WHERE id = %s AND NOT EXISTS (SELECT FROM things WHERE id = %1$s)', dice(8), dice(8))
        ELSE format('UPDATE things SET %I = %s WHERE id %% 3 = %s', some_column, dice(3), dice(3)) END;
END $$;
CREATE FUNCTION present_names() RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_object_agg(attnum, attname) FROM pg_attribute WHERE attrelid = to_regclass('things') AND attnum > 0 AND NOT attisdropped $$;
CREATE PROCEDURE play(seed float8, modes text[]) LANGUAGE plpgsql AS $$
DECLARE
    past snapshots;
    dropped text[];
BEGIN
    PERFORM setseed(seed);
    TRUNCATE snapshots;
    CREATE TABLE things (id int PRIMARY KEY, a int, b int, c int);
    PERFORM audit_changes('things');
    INSERT INTO things SELECT n, 0, 0, 0 FROM generate_series(0, 3) n;
    COMMIT;
    FOR round IN 0..39 LOOP
        IF round % 10 = 0 AND modes IS NOT NULL THEN
            PERFORM set_option('things', 'record', modes[1 + round / 10]);
        END IF;
        FOR i IN 0..dice(4) LOOP
            EXECUTE random_statement();
        END LOOP;
        IF dice(8) = 0 THEN ROLLBACK; ELSE COMMIT; END IF;
        INSERT INTO snapshots SELECT clock_timestamp(), ARRAY(SELECT to_jsonb(t) FROM things t ORDER BY id), present_names();
        PERFORM test.equal(count(*), 0, format('seed %s, round %s', seed, round)) FROM verify_recording('things');
        COMMIT;
    END LOOP;
    FOR past IN TABLE snapshots LOOP
        dropped := ARRAY(SELECT value FROM jsonb_each_text(past.names) WHERE NOT present_names() ? key);
        PERFORM test.equal(ARRAY(SELECT r FROM audit_table_at('things', past.at) r ORDER BY r -> 'id'),
                           ARRAY(SELECT r - dropped FROM unnest(past.rows) r), format('the table, seed %s', seed));
        -- No entry may hold the random default of a column that was dropped again.
        PERFORM test.equal(actual - ARRAY(SELECT unnest(dropped) EXCEPT SELECT jsonb_object_keys(actual)),
                           wanted - ARRAY(SELECT unnest(dropped) EXCEPT SELECT jsonb_object_keys(actual)), format('row %s, seed %s', n, seed))
        FROM generate_series(0, 7) n, audit_row_at('things', n::text, past.at) actual
        LEFT JOIN LATERAL (SELECT r FROM unnest(past.rows) r WHERE r -> 'id' = to_jsonb(n)) AS model (wanted) ON true;
    END LOOP;
    DROP TABLE things;
    DROP TABLE audit_log;
END $$;
CALL play(0.1, NULL);
CALL play(0.2, '{changes,changes,changes,changes}');
CALL play(0.3, '{changes,rows,changes,rows}');

-- Two sessions write side by side, rows are erased, and the log is cut. Each session has the keys of one parity.
\ir ../../ddl/session.sql
CREATE TABLE erasures (id int, at timestamptz);
CREATE FUNCTION random_write(parity int) RETURNS text LANGUAGE sql AS $$
    SELECT format((ARRAY['INSERT INTO things (id, %2$I) VALUES (%1$s, %3$s) ON CONFLICT DO NOTHING', 'DELETE FROM things WHERE id = %s',
                         'UPDATE things SET %2$I = %3$s WHERE id = %1$s'])[least(1 + dice(5), 3)], 2 * dice(4) + parity, any_column(), dice(99)) $$;
CREATE PROCEDURE take_snapshot() LANGUAGE plpgsql AS $$
BEGIN
    COMMIT;
    INSERT INTO snapshots SELECT clock_timestamp(), ARRAY(SELECT to_jsonb(t) FROM things t ORDER BY id), present_names();
    COMMIT;
END $$;
CREATE PROCEDURE write_together(seed float8, mode text) LANGUAGE plpgsql AS $$
DECLARE
    victim int;
BEGIN
    PERFORM setseed(seed);
    TRUNCATE snapshots, erasures;
    CREATE TABLE things (id int PRIMARY KEY, a int, b int, c int);
    CREATE TABLE ticks (id serial PRIMARY KEY);
    PERFORM audit_changes('things', erasable => true), audit_changes('ticks');
    PERFORM set_option('things', 'record', mode), set_option('audit_log', 'keep', '1 microsecond');
    INSERT INTO things SELECT n, 0, 0, 0 FROM generate_series(0, 7) n;
    COMMIT;
    FOR round IN 1..12 LOOP
        PERFORM test.dblink_exec('BEGIN; ' || random_write(1));
        EXECUTE random_write(0);
        CALL take_snapshot();
        -- A transaction counts from its last entry, and a random write may make none.
        PERFORM test.dblink_exec(random_write(1) || '; INSERT INTO ticks DEFAULT VALUES; ' || CASE dice(6) WHEN 0 THEN 'ROLLBACK' ELSE 'COMMIT' END);
        IF round % 4 = 0 THEN
            victim := dice(8);
            INSERT INTO erasures SELECT victim, clock_timestamp() FROM erase_audit_record('things', victim::text);
        ELSIF dice(2) = 0 THEN
            EXECUTE format((ARRAY['ALTER TABLE things RENAME %I TO c%s', 'ALTER TABLE things ADD c%2$s int DEFAULT 7'])[1 + dice(2)], any_column(), round);
        END IF;
        CALL take_snapshot();
    END LOOP;
END $$;
-- A reader may lack a row that was erased, or whose entries were cut. It never returns a wrong one.
CREATE PROCEDURE compare(cut timestamptz) LANGUAGE plpgsql AS $$
DECLARE
    past snapshots;
    whole jsonb[];
BEGIN
    PERFORM test.equal(count(*), 0) FROM verify_recording('things');
    PERFORM test.equal(count(*), 0) FROM verify_audit();
    FOR past IN SELECT * FROM snapshots WHERE cut IS NULL OR at >= cut LOOP
        whole := ARRAY(SELECT audit_table_at('things', past.at));
        PERFORM test.equal(in_table, CASE WHEN in_table IS NOT NULL OR erased IS NULL OR erased < past.at THEN wanted END, 'the table'),
                test.equal(alone, CASE WHEN alone IS NOT NULL OR erased IS NULL AND (cut IS NULL OR has_entries) THEN wanted END, 'a row')
        FROM generate_series(0, 7) n, audit_row_at('things', n::text, past.at) alone, LATERAL (
            SELECT (SELECT r FROM unnest(past.rows) r WHERE r -> 'id' = to_jsonb(n)), (SELECT r FROM unnest(whole) r WHERE r -> 'id' = to_jsonb(n)),
                   (SELECT max(at) FROM erasures WHERE id = n), EXISTS (SELECT FROM audit_history('things', n::text))
        ) AS model (wanted, in_table, erased, has_entries);
    END LOOP;
    PERFORM test.fails(format($q$SELECT audit_table_at('things', %L)$q$, min(at)), '55000', 'cut') FROM snapshots HAVING cut IS NOT NULL;
END $$;
CREATE FUNCTION border() RETURNS timestamptz LANGUAGE sql RETURN (SELECT at FROM snapshots ORDER BY at OFFSET 9 LIMIT 1);
SELECT format('CALL write_together(%s, %L)', seed, mode), 'CALL compare(NULL)', $$CALL cut_audit_log('audit_log', border())$$,
       'CALL compare(border())', 'DROP TABLE things, ticks', 'DROP TABLE audit_log'
FROM (VALUES (0.4, 'rows'), (0.5, 'changes')) AS runs (seed, mode) \gexec

-- Runs one of test.requests, and logs what it reads and plans.
CREATE TABLE test.kept (name text PRIMARY KEY, value text);

CREATE FUNCTION test.rows_read(relations oid[]) RETURNS bigint[] LANGUAGE plpgsql AS $$
BEGIN
    RETURN ARRAY(SELECT pg_stat_get_xact_tuples_returned(relation) FROM unnest(relations) AS relation);
END
$$;

-- Undoes all attempts but the last. PostgreSQL plans a function's statements for their values five times, and then may keep
-- a plan. So the plans of attempts 1 and 6 are logged, and later ones counted.
CREATE PROCEDURE test.measure(request_place integer, attempts integer) LANGUAGE plpgsql AS $$
DECLARE
    request   CONSTANT test.requests := (SELECT r FROM test.requests r WHERE place = request_place);
    relations CONSTANT oid[] := ARRAY(SELECT oid FROM pg_class WHERE relkind IN ('r', 'i') AND relnamespace IN (
                                          SELECT oid FROM pg_namespace WHERE nspname IN ('auth', request.module, request.module || '_private')));
    keep_as   CONSTANT text := substring(request.statement FROM '^(\w+) := ');
    statement text := test.with_ids(regexp_replace(request.statement, '^\w+ := ', ''));
    known     test.kept;
    before    bigint[];
    result    text;
    results   bigint;
BEGIN
    FOR known IN TABLE test.kept LOOP
        statement := replace(statement, '{' || known.name || '}', quote_literal(known.value));
    END LOOP;
    PERFORM test.begin_request(request.module, request.caller);
    FOR attempt IN 1..attempts LOOP
        BEGIN
            before := test.rows_read(relations);
            PERFORM set_config('role', 'none', true), set_config('log_planner_stats', (attempt >= 7)::text, true),
                    test.begin_request(request.module, request.caller),
                    set_config('debug_print_plan', (attempts > 1 AND attempt IN (1, 6))::text, true);
            RAISE LOG 'request % %', request_place, attempt;
            IF keep_as IS NULL THEN
                EXECUTE statement;
            ELSE
                EXECUTE statement INTO result;
            END IF;
            GET DIAGNOSTICS results = ROW_COUNT;
            RAISE LOG 'request 0';
            RESET ROLE;
            RESET debug_print_plan;
            RESET log_planner_stats;
            ASSERT results > 0, statement || ' finds nothing';
            RAISE LOG 'event % read %', request_place,
                (SELECT sum(later - earlier) || ' ' || (array_agg(relation ORDER BY earlier - later))[1]::regclass
                 FROM unnest(relations, before, test.rows_read(relations)) AS r (relation, earlier, later));
            EXIT WHEN attempt = attempts;
            RAISE SQLSTATE 'UNDO1';
        EXCEPTION WHEN SQLSTATE 'UNDO1' THEN NULL;
        END;
    END LOOP;
    INSERT INTO test.kept SELECT keep_as, result WHERE keep_as IS NOT NULL ON CONFLICT (name) DO UPDATE SET value = result;
END
$$;

-- A script for psql, with one message for each request as from a client, and a program that turns its log into events.
-- The script never commits. A plan has jitFlags other than 0 if its cost passes jit_above_cost.
SELECT $$
    SET log_min_messages = fatal; SET client_min_messages = log; SET debug_pretty_print = off; SET jit = on; BEGIN;
    SELECT format('CALL test.measure(%s, %s)', place, :attempts) FROM test.requests ORDER BY place \gexec
    $$ AS script, $$
    /^LOG: +request/ { place = $3; attempt = $4 }
    /^LOG: +event/ { print $3, $4, $5, $6 }
    /^(ERROR|psql)/ { gsub(/ /, "_"); print place + 0, "failed", 1, $0 }
    place && (last " " $0) ~ /:jitFlags +[1-9]/ { print place, "compiled", 1 }
    place && /PLANNER STATISTICS/ { is_planning = 1 }
    is_planning && match($0, /SQL function "?[a-z_.]+/) { print place, "planned", attempt, substr($0, RSTART + 13, RLENGTH - 13); is_planning = 0 }
    { last = $NF } $$ AS program \gset
SELECT replace(:'script', E'\n', ' ') AS script, replace(:'program', E'\n', ' ') AS program \gset

CREATE FUNCTION test.events(lines text) RETURNS TABLE (place integer, event text, amount bigint, object text) LANGUAGE sql AS $$
    SELECT word[1]::integer, word[2], word[3]::bigint, word[4] FROM string_to_table(lines, E'\n') AS line, string_to_array(line, ' ') AS word
$$;

-- modules: none
-- Plays a request of up to three transactions and some later activity, and undoes the request with random arguments.
-- The model reads no log. It compares snapshots, which are objects such as {"boards 1": {"a": 0, "b": 1, "c": 0}}.
\ir ../undoing.sql
CREATE TABLE boards (id int PRIMARY KEY, a int, b int, c int);
CREATE TABLE jobs (LIKE boards INCLUDING ALL);
SELECT audit_changes('boards'), audit_changes('jobs');
CREATE VIEW state AS SELECT coalesce(jsonb_object_agg(name || ' ' || id, to_jsonb(r) - 'name' - 'id'), '{}')
FROM (SELECT 'boards' AS name, * FROM boards UNION ALL SELECT 'jobs', * FROM jobs) r;
CREATE TABLE outcomes (outcome text);
GRANT ALL ON boards, jobs, outcomes TO authenticated;
GRANT SELECT ON audit_log, state TO authenticated;

CREATE FUNCTION pick(count int) RETURNS int LANGUAGE sql RETURN floor(random() * count);
CREATE PROCEDURE step() LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format(CASE pick(10) WHEN 0 THEN 'DELETE FROM %I WHERE id = %s'
                   ELSE 'INSERT INTO %I AS r VALUES (%s, 0, 0, 0) ON CONFLICT (id) DO UPDATE SET %3$I = (r.%3$I + %4$s) %% 3' END,
                   CASE pick(4) WHEN 0 THEN 'jobs' ELSE 'boards' END, pick(2), chr(ascii('a') + pick(3)), 1 + pick(2));
END $$;

-- Returns the state after the undo, or NULL for a refusal. `states` has the snapshots around the request's transactions.
CREATE FUNCTION model(states jsonb[], live jsonb, keep_later text[], skip text[]) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    r record;
    field text;
    named text[];
    kept text[] := '{}';
BEGIN
    FOR r IN SELECT key, split_part(key, ' ', 1) AS name, states[n - 1] -> key AS before, states[n] -> key AS after
             FROM generate_series(2, cardinality(states)) n, jsonb_object_keys(states[n - 1] || states[n]) key ORDER BY n DESC LOOP
        CONTINUE WHEN r.before = r.after OR r.name = ANY (skip);
        IF r.before IS NULL OR r.after IS NULL OR NOT live ? r.key THEN
            IF live -> r.key IS DISTINCT FROM r.after THEN
                RETURN NULL;
            END IF;
            live := jsonb_strip_nulls(live || jsonb_build_object(r.key, r.before));
            CONTINUE;
        END IF;
        named := ARRAY(SELECT f FROM jsonb_object_keys(r.after) f WHERE r.name || '.' || f = ANY (keep_later));
        IF (SELECT bool_or(r.before -> f <> r.after -> f) AND bool_or(live -> r.key -> f <> r.after -> f) FROM unnest(named) f) THEN
            kept := kept || r.key;
        END IF;
        FOR field IN SELECT jsonb_object_keys(r.after) LOOP
            CONTINUE WHEN r.before -> field = r.after -> field OR r.key = ANY (kept) AND field = ANY (named);
            IF live -> r.key -> field <> r.after -> field THEN
                RETURN NULL;
            END IF;
            live := jsonb_set(live, ARRAY[r.key, field], r.before -> field);
        END LOOP;
    END LOOP;
    RETURN live;
END $$;

-- After each refusal, the call is repeated with the arguments from its DETAIL.
CREATE PROCEDURE undo_and_compare(request text, states jsonb[]) LANGUAGE plpgsql AS $$
DECLARE
    keep_later text[] := ARRAY(SELECT name FROM unnest('{boards.a, boards.b, jobs.a}'::text[]) name WHERE pick(3) > 0);
    skip text[] := ARRAY(SELECT 'jobs' WHERE pick(3) = 0);
    wanted jsonb;
    offered jsonb;
BEGIN
    LOOP
        wanted := model(states, (TABLE state), keep_later, skip);
        EXIT WHEN wanted IS NOT NULL;
        offered := substring(conflicts(format($f$SELECT undo_changes('boards', NULL, %L, %L, %L)$f$, request, keep_later, skip))
                             FROM '\nArguments for undo_changes: (.*)$');
        PERFORM test.holds(NOT offered <@ jsonb_build_object('keep_later', keep_later, 'skip', skip), request || ' is refused with new arguments');
        keep_later := ARRAY(SELECT jsonb_array_elements_text(offered -> 'keep_later'));
        skip := ARRAY(SELECT jsonb_array_elements_text(offered -> 'skip'));
        INSERT INTO outcomes VALUES ('refused');
    END LOOP;
    INSERT INTO outcomes SELECT concat(operation, CASE WHEN kept <> '{}' THEN '+kept' END) FROM undo_changes('boards', NULL, request, keep_later, skip);
    PERFORM test.equal((TABLE state), wanted, format('%s is undone with %s and %s', request, keep_later, skip));
END $$;

CREATE PROCEDURE play(label text, rounds int) LANGUAGE plpgsql AS $$
DECLARE
    states jsonb[];
BEGIN
    FOR round IN 1 .. rounds LOOP
        states := ARRAY(TABLE state);
        FOR part IN 0 .. pick(3) LOOP
            PERFORM set_config('community_core.audit_context', label || round, true);
            FOR i IN 0 .. pick(4) LOOP
                CALL step();
            END LOOP;
            COMMIT;
            states := states || (TABLE state);
        END LOOP;
        CONTINUE WHEN states[1] = ALL (states);
        FOR i IN 0 .. pick(2) LOOP
            CALL step();
        END LOOP;
        COMMIT;
        CALL undo_and_compare(label || round, states);
        COMMIT;
    END LOOP;
END $$;

SELECT setseed(0.8);
SET ROLE authenticated;
CALL play('rows ', test.short_or_long(30, 300));
RESET ROLE;
SELECT set_option('boards', 'record', 'changes'), set_option('jobs', 'record', 'changes');
SET ROLE authenticated;
CALL play('changes ', test.short_or_long(30, 300));
SELECT test.holds(array_agg(outcome) @> '{refused, INSERT, UPDATE, DELETE, UPDATE+kept, +kept}', 'each outcome occurs') FROM outcomes;

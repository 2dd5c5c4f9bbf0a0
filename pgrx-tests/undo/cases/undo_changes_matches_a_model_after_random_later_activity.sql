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
-- The key changes of a round. `snapshot` is the number of the first snapshot that shows the change.
CREATE TABLE moves (snapshot int, old_key text, new_key text);
GRANT ALL ON boards, jobs, outcomes, moves TO authenticated;
GRANT SELECT ON audit_log, state TO authenticated;

CREATE FUNCTION pick(count int) RETURNS int LANGUAGE sql RETURN floor(random() * count);
CREATE PROCEDURE step() LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format(CASE pick(10) WHEN 0 THEN 'DELETE FROM %I WHERE id = %s'
                   ELSE 'INSERT INTO %I AS r VALUES (%s, 0, 0, 0) ON CONFLICT (id) DO UPDATE SET %3$I = (r.%3$I + %4$s) %% 3' END,
                   CASE pick(4) WHEN 0 THEN 'jobs' ELSE 'boards' END, pick(2), chr(ascii('a') + pick(3)), 1 + pick(2));
END $$;

-- Gives a board an unused key, which another board may have had before.
CREATE PROCEDURE change_key(snapshot int) LANGUAGE sql AS $$
    WITH chosen AS (SELECT id, unused FROM boards, generate_series(0, 2) unused WHERE unused NOT IN (SELECT id FROM boards)
                    ORDER BY random() LIMIT 1),
         moved AS (UPDATE boards SET id = unused FROM chosen WHERE boards.id = chosen.id)
    INSERT INTO moves SELECT snapshot, 'boards ' || id, 'boards ' || unused FROM chosen
$$;

-- Checks whether the key changes after a snapshot lead from a key to a live row.
CREATE FUNCTION may_live(key text, since int, live jsonb, changes moves[]) RETURNS boolean LANGUAGE sql AS $$
    WITH RECURSIVE reached (one) AS (
        SELECT key UNION SELECT new_key FROM reached, unnest(changes) WHERE old_key = one AND snapshot > since)
    SELECT bool_or(live ? one) FROM reached
$$;

-- Returns the state after the undo, or NULL for a refusal. `states` has the snapshots around the request's transactions.
-- Whenever `table.*` adds a key to `staying`, the model starts again.
CREATE FUNCTION model(states jsonb[], live jsonb, keep_later text[], skip text[], staying text[] DEFAULT '{}') RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    initial jsonb := live;
    keys text[];
    r record;
    field text;
    named text[];
    kept text[] := '{}';
    deleted text[] := '{}';
    changes moves[] := ARRAY(SELECT moves FROM moves);
BEGIN
    FOR r IN SELECT n, key, old_key, split_part(key, ' ', 1) AS name, states[n - 1] -> key AS before, states[n] -> key AS after
             FROM generate_series(2, cardinality(states)) n LEFT JOIN moves ON snapshot = n, jsonb_object_keys(states[n - 1] || states[n]) key
             WHERE key = coalesce(new_key, key) ORDER BY n DESC LOOP
        CONTINUE WHEN r.before = r.after OR r.name = ANY (skip);
        IF r.name || '.*' = ANY (keep_later) THEN
            keys := array_remove(ARRAY[r.key, r.old_key], NULL);
            CONTINUE WHEN keys <@ staying;
            IF keys && staying OR (CASE WHEN r.old_key IS NOT NULL THEN live ? r.old_key OR NOT live ? r.key
                                        WHEN r.before IS NULL OR r.after IS NULL THEN live -> r.key IS DISTINCT FROM r.after
                                        ELSE NOT live ? r.key END) THEN
                INSERT INTO outcomes VALUES ('stays');
                RETURN model(states, initial, keep_later, skip, staying || keys);
            END IF;
        ELSIF r.name = ANY (keep_later)
           AND (CASE WHEN r.after IS NULL OR live ? r.key THEN r.key = ANY (deleted) ELSE NOT may_live(r.key, r.n, live, changes) END) THEN
            deleted := array_remove(deleted, r.key) || coalesce(r.old_key, r.key);
            CONTINUE;
        END IF;
        IF r.old_key IS NOT NULL THEN
            IF live ? r.old_key OR NOT live ? r.key THEN
                RETURN NULL;
            END IF;
            live := live - r.key || jsonb_build_object(r.old_key, live -> r.key);
            changes := changes || (r.n, r.key, r.old_key)::moves;
            deleted := array_remove(deleted, r.old_key);
            kept := kept || ARRAY(SELECT r.old_key WHERE r.key = ANY (kept));
            CONTINUE;
        END IF;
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
    keep_later text[] := ARRAY(SELECT name FROM unnest('{boards.a, boards.b, jobs.a, jobs}'::text[]) name WHERE pick(3) > 0)
                         || ARRAY(SELECT 'boards.*' WHERE pick(4) = 0);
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
    INSERT INTO outcomes SELECT concat(operation, CASE WHEN kept <> '{}' THEN '+kept' WHEN operation IS NULL THEN 'deleted' END)
    FROM undo_changes('boards', NULL, request, keep_later, skip);
    PERFORM test.equal((TABLE state), wanted, format('%s is undone with %s and %s', request, keep_later, skip));
END $$;

CREATE PROCEDURE play(label text, rounds int) LANGUAGE plpgsql AS $$
DECLARE
    states jsonb[];
BEGIN
    FOR round IN 1 .. rounds LOOP
        DELETE FROM moves;
        DELETE FROM boards WHERE id = 2;
        COMMIT;
        states := ARRAY(TABLE state);
        FOR part IN 0 .. pick(3) LOOP
            PERFORM set_config('community_core.audit_context', label || round, true);
            IF pick(5) = 0 THEN
                CALL change_key(cardinality(states) + 1);
            ELSE
                FOR i IN 0 .. pick(4) LOOP
                    CALL step();
                END LOOP;
            END IF;
            COMMIT;
            states := states || (TABLE state);
        END LOOP;
        CONTINUE WHEN states[1] = ALL (states);
        FOR i IN 0 .. pick(4) LOOP
            CASE pick(4)
                WHEN 0 THEN CALL change_key(cardinality(states) + 1);
                WHEN 1 THEN DELETE FROM boards WHERE id = (SELECT pick(3));
                ELSE CALL step();
            END CASE;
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
SELECT test.holds(array_agg(outcome) @> '{refused, INSERT, UPDATE, DELETE, UPDATE+kept, +kept, deleted, stays}', 'each outcome occurs') FROM outcomes;

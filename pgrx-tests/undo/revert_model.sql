-- Plays a request of up to three transactions and some later activity, and reverts the request twice.
-- The model reads no log. It compares snapshots of the cells, such as {"boards 1 a": 4, "boards 1 doc.x": 9}.
-- Every written value and key is new, so a cell that has its value from after the request has not changed since.
-- The psql variable `key` is the name of the column by which a topic references its board, and `definition` is the rest of its definition.
\ir reverting.sql
CREATE SEQUENCE fresh;
CREATE TABLE boards (id int PRIMARY KEY DEFAULT nextval('fresh'), a int DEFAULT 0, b int DEFAULT 0, code int UNIQUE DEFAULT nextval('fresh'),
                     doc jsonb DEFAULT '{"x": 0, "y": 0}', lock_version int DEFAULT 0);
CREATE TABLE topics (id int PRIMARY KEY DEFAULT nextval('fresh'), :key :definition, a int DEFAULT 0);
CREATE VIEW links AS SELECT id, :key AS board_id, a FROM topics;
-- A test can replace these, to prepare and to finish each transaction.
CREATE PROCEDURE before_steps() LANGUAGE sql AS '';
CREATE PROCEDURE after_steps() LANGUAGE sql AS '';
CREATE VIEW cells AS
SELECT coalesce(jsonb_object_agg(concat_ws(' ', name, id, key), value), '{}')
FROM (SELECT 'boards', id, jsonb_build_object('id', id, 'a', a, 'b', b, 'code', code, 'doc.x', doc -> 'x', 'doc.y', doc -> 'y') FROM boards
      UNION ALL SELECT 'topics', id, to_jsonb(topics) FROM topics) r (name, id, cells), jsonb_each(cells);
CREATE TABLE outcomes (outcome text);
GRANT ALL ON boards, topics, links, outcomes, fresh, cells TO authenticated;

CREATE PROCEDURE audit() LANGUAGE plpgsql AS $$
BEGIN
    PERFORM audit_tables(skip => '{outcomes}');
    GRANT USAGE ON SCHEMA public_audit TO authenticated;
    GRANT SELECT ON public_audit.audit_log TO authenticated;
END $$;

CREATE FUNCTION any_row(name text) RETURNS text LANGUAGE sql RETURN format('(SELECT id FROM %I ORDER BY random() LIMIT 1)', name);
CREATE PROCEDURE step() LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE CASE pick(11)
        WHEN 0 THEN 'INSERT INTO boards DEFAULT VALUES'
        WHEN 1 THEN 'DELETE FROM boards WHERE id = ' || any_row('boards')
        WHEN 2 THEN 'INSERT INTO links (board_id) SELECT id FROM boards ORDER BY random() LIMIT 2'
        WHEN 3 THEN 'DELETE FROM topics WHERE id = ' || any_row('topics')
        WHEN 4 THEN format($s$UPDATE links SET a = nextval('fresh'), board_id = %s WHERE id = %s$s$, any_row('boards'), any_row('topics'))
        WHEN 5 THEN $s$UPDATE boards SET a = nextval('fresh'), code = nextval('fresh')$s$
        WHEN 6 THEN $s$UPDATE boards SET a = nextval('fresh'), b = nextval('fresh') WHERE id = $s$ || any_row('boards')
        WHEN 7 THEN $s$UPDATE boards SET b = nextval('fresh') WHERE id = $s$ || any_row('boards')
        ELSE format($s$UPDATE boards SET doc = doc || jsonb_build_object(%L, nextval('fresh')) WHERE id = %s$s$, chr(ascii('x') + pick(2)), any_row('boards'))
    END;
    -- Without a foreign key, the application deletes the children.
    DELETE FROM links WHERE board_id::int NOT IN (SELECT id FROM boards);
END $$;

CREATE FUNCTION row_of(cell text) RETURNS text LANGUAGE sql RETURN split_part(cell, ' ', 1) || ' ' || split_part(cell, ' ', 2);
CREATE FUNCTION column_of(cell text) RETURNS text LANGUAGE sql RETURN split_part(split_part(cell, ' ', 3), '.', 1);

CREATE PROCEDURE revert_and_compare(target text, before jsonb, after jsonb) LANGUAGE plpgsql AS $$
DECLARE
    live jsonb := (TABLE cells);
    call text := 'SELECT jsonb_agg(r) FROM (%s) r';
    preview jsonb;
    result jsonb;
    reverted jsonb;
    cell text;
    row_id text;
    is_listed boolean;
    -- These items only ask, so the cells must be right with them too.
    items text[] := '{partial, inexact public.boards, inexact public.topics}';
BEGIN
    BEGIN
        EXECUTE format(call, revert(target, dry_run => true)) INTO preview;
    EXCEPTION WHEN check_violation THEN
        PERFORM test.holds(live <> after, 'only a later change can violate a CHECK'), test.fails(revert(target, '{partial}'), '23514');
        RETURN;
    END;
    PERFORM test.equal((TABLE cells), live, 'a preview changes nothing');
    INSERT INTO outcomes SELECT jsonb_array_elements(preview) ->> 'outcome';
    IF preview @? '$[*] ? (@.confirm_with != null)' THEN
        PERFORM test.holds(live <> after, format('only a later change causes a question: %s', preview));
        PERFORM test.fails(revert(target), '55000');
    END IF;
    IF preview @> '[{"confirm_with": "partial"}]' AND NOT preview @? '$[*] ? (@.outcome == "reverted" || @.outcome == "partly reverted")' THEN
        PERFORM test.fails(revert(target, items), '55000', 'none of');
    ELSE
        EXECUTE format(call, revert(target, items)) INTO result;
        PERFORM test.equal(result, preview, 'the result equals the preview');
    END IF;
    COMMIT;

    reverted := (TABLE cells);
    FOR cell IN SELECT jsonb_object_keys(before || after || live || reverted) LOOP
        row_id := row_of(cell) || ' id';
        SELECT count(*) > 0 INTO is_listed FROM jsonb_array_elements(preview) line
        WHERE line ->> 'confirm_with' = 'partial' AND substr(line ->> 'table_name', 8) || ' ' || (line ->> 'key') = row_of(cell)
          AND (line -> 'columns' = '[]' OR line -> 'columns' ? column_of(cell) OR live -> row_id IS NULL);
        IF live -> cell IS DISTINCT FROM after -> cell THEN
            PERFORM test.equal(reverted -> cell, live -> cell, format('%s keeps its later change: %s', cell, preview));
        ELSIF before -> cell IS NOT DISTINCT FROM after -> cell AND before ? cell = live ? cell THEN
            PERFORM test.equal(reverted -> cell, live -> cell, format('%s is untouched: %s', cell, preview));
        ELSIF reverted -> cell IS DISTINCT FROM before -> cell THEN
            PERFORM test.holds(is_listed, format('%s is not reverted, so it is listed: %s', cell, preview));
        END IF;
        IF live -> cell IS DISTINCT FROM after -> cell AND after ? cell AND before -> cell IS DISTINCT FROM after -> cell
           AND live -> cell IS DISTINCT FROM before -> cell THEN
            PERFORM test.holds(is_listed, format('%s has changed again, so it is listed: %s', cell, preview));
        END IF;
    END LOOP;
    PERFORM test.equal(count(*), 0, format('topics without a board: %s', preview)) FROM links WHERE board_id::int NOT IN (SELECT id FROM boards);
    IF live = after THEN
        PERFORM test.equal(reverted, before, 'without later changes, everything is reverted');
    END IF;

    PERFORM refusal(revert(target, items));
    PERFORM test.equal((TABLE cells), reverted, format('a second call changes nothing: %s', preview));
END $$;

CREATE PROCEDURE play(rounds int) LANGUAGE plpgsql AS $$
DECLARE
    before jsonb;
    after jsonb;
    request text;
    target text;
BEGIN
    FOR round IN 1 .. rounds LOOP
        DELETE FROM topics;
        DELETE FROM boards;
        INSERT INTO boards SELECT FROM generate_series(1, 3);
        CALL before_steps();
        INSERT INTO links (board_id) SELECT id FROM boards;
        CALL after_steps();
        COMMIT;
        before := (TABLE cells);
        request := nextval('requests');
        FOR part IN 0 .. pick(3) LOOP
            PERFORM set_config('community_core.audit_context', request, true);
            CALL before_steps();
            FOR i IN 0 .. pick(3) LOOP
                CALL step();
            END LOOP;
            CALL after_steps();
            COMMIT;
        END LOOP;
        after := (TABLE cells);
        CONTINUE WHEN before = after;
        CALL before_steps();
        FOR i IN 1 .. pick(5) LOOP
            CALL step();
        END LOOP;
        CALL after_steps();
        -- A new board takes a code that the request has given up.
        INSERT INTO boards (code) SELECT value::int FROM jsonb_each(before)
        WHERE key LIKE '% code' AND value::int NOT IN (SELECT code FROM boards) AND pick(3) = 0;
        COMMIT;

        SELECT table_name INTO target FROM audit_feed('public_audit.audit_log', context => request) ORDER BY random() LIMIT 1;
        target := CASE pick(3) WHEN 0 THEN 'public_audit.audit_log' ELSE target END;
        CALL revert_and_compare(target, before, after);
        COMMIT;
    END LOOP;
END $$;

-- The seed does not fix the rounds, because a vacuum changes the order of the rows. So play on until the rare outcomes have occurred.
CREATE PROCEDURE play_until(wanted text[]) LANGUAGE plpgsql AS $$
BEGIN
    FOR round IN 1 .. 300 LOOP
        EXIT WHEN wanted <@ ARRAY(TABLE outcomes);
        CALL play(1);
    END LOOP;
    PERFORM test.holds(array_agg(DISTINCT outcome) @> wanted, array_agg(DISTINCT outcome)::text) FROM outcomes;
END $$;

SET client_min_messages = error;

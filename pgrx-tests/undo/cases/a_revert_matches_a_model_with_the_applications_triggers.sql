-- modules: none
-- slow
-- Reverts random requests on boards and topics, with a random choice of the application's triggers in each round.
-- The model: a revert that needs no confirmation restores the earlier data. Warnings are ignored.
-- The log knows no earlier state of the unaudited wallet, so such a revert must not change it.
\set key board_id
\set definition 'int NOT NULL REFERENCES boards ON DELETE CASCADE'
\ir ../revert_model.sql
ALTER TABLE boards ADD updated_at timestamptz, ADD closed_at timestamptz, ADD paid_at timestamptz, ADD slug text, ADD raises int DEFAULT 0,
                   ADD topic_count int DEFAULT 0, ADD late_count int DEFAULT 0, ADD ever_posted int DEFAULT 0;
CREATE TABLE covers (board_id int PRIMARY KEY REFERENCES boards ON DELETE CASCADE);
CREATE TABLE channels (id serial PRIMARY KEY, board_id int REFERENCES boards ON DELETE CASCADE);
CALL audit();
CREATE TABLE test.wallets AS SELECT 0 AS balance, 0 AS fees;
CREATE TABLE test.outbox (event text);
CREATE TABLE test.active (name text);
CREATE FUNCTION is_active(text) RETURNS boolean LANGUAGE sql RETURN $1 IN (TABLE test.active);

CREATE FUNCTION derive() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    CASE TG_NAME
        WHEN 'touch' THEN NEW.updated_at := now();
        WHEN 'close' THEN NEW.closed_at := CASE WHEN NEW.a % 2 = 0 AND OLD.a % 2 = 1 THEN now() ELSE NEW.closed_at END;
        WHEN 'pay' THEN NEW.paid_at := CASE WHEN NEW.b % 2 = 1 THEN NULL WHEN NEW.b IS DISTINCT FROM OLD.b THEN now() ELSE NEW.paid_at END;
        WHEN 'slug' THEN NEW.slug := 'board-' || NEW.code;
        WHEN 'count_down' THEN NEW.raises := NEW.raises + (NEW.a < OLD.a IS TRUE)::int;
    END CASE;
    RETURN NEW;
END $$;
CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('UPDATE boards SET %I = %1$I - 1 WHERE id = $1', TG_ARGV[0]) USING OLD.board_id;
    EXECUTE format('UPDATE boards SET %I = %1$I + 1 WHERE id = $1', TG_ARGV[0]) USING NEW.board_id;
    RETURN NULL;
END $$;
CREATE FUNCTION add_cover() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO covers VALUES (NEW.id); RETURN NULL; END $$;
CREATE FUNCTION add_channel() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO channels (board_id) VALUES (NEW.id); RETURN NULL; END $$;
CREATE FUNCTION write_unaudited() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    CASE TG_NAME
        WHEN 'balance' THEN UPDATE test.wallets SET balance = balance + (TG_OP = 'INSERT')::int - (TG_OP = 'DELETE')::int;
        WHEN 'fee' THEN UPDATE test.wallets SET fees = fees + 1;
        WHEN 'announce' THEN INSERT INTO test.outbox VALUES (TG_OP);
    END CASE;
    RETURN NULL;
END $$;
SELECT format('CREATE TRIGGER %I AFTER INSERT OR UPDATE OR DELETE ON topics FOR EACH ROW WHEN (is_active(%1$L)) EXECUTE FUNCTION write_unaudited()', name)
FROM unnest('{balance, fee, announce}'::text[]) name \gexec
SELECT format('CREATE TRIGGER %I BEFORE INSERT OR UPDATE ON boards FOR EACH ROW WHEN (is_active(%1$L)) EXECUTE FUNCTION derive()', name)
FROM unnest('{touch, close, pay, slug, count_down}'::text[]) name \gexec
CREATE TRIGGER tally AFTER INSERT OR UPDATE OR DELETE ON topics FOR EACH ROW WHEN (is_active('tally')) EXECUTE FUNCTION tally('topic_count');
CREATE TRIGGER count_up AFTER INSERT ON topics FOR EACH ROW WHEN (is_active('count_up')) EXECUTE FUNCTION tally('ever_posted');
CREATE CONSTRAINT TRIGGER late AFTER INSERT OR UPDATE OR DELETE ON topics DEFERRABLE INITIALLY DEFERRED
FOR EACH ROW WHEN (is_active('late')) EXECUTE FUNCTION tally('late_count');
CREATE TRIGGER add_channel AFTER INSERT ON boards FOR EACH ROW WHEN (is_active('add_channel')) EXECUTE FUNCTION add_channel();
CREATE TRIGGER add_cover AFTER INSERT ON boards FOR EACH ROW WHEN (is_active('add_cover')) EXECUTE FUNCTION add_cover();

CREATE VIEW all_cells AS
SELECT coalesce(jsonb_object_agg(concat_ws(' ', name, id, key), value), '{}') AS cells
FROM (SELECT 'boards', id, to_jsonb(boards) - '{updated_at, lock_version}'::text[] FROM boards
      UNION ALL SELECT 'topics', id, to_jsonb(topics) FROM topics
      UNION ALL SELECT 'channels', id, to_jsonb(channels) FROM channels
      UNION ALL SELECT 'covers', board_id, to_jsonb(covers) FROM covers) r (name, id, cells), jsonb_each(cells);

-- Plays a request and, in one of three rounds, a later change. Returns the cells before and after the request, and now.
CREATE PROCEDURE play_request(OUT before jsonb, OUT after jsonb, OUT live jsonb) LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM boards;
    DELETE FROM test.active;
    INSERT INTO test.active SELECT name
    FROM unnest('{touch, close, pay, slug, count_down, tally, count_up, late, add_cover, add_channel, balance, fee, announce}'::text[]) name
    WHERE pick(10) < 3;
    INSERT INTO boards (a) SELECT generate_series(1, 3);
    INSERT INTO links (board_id) SELECT id FROM boards;
    COMMIT;
    before := (TABLE all_cells);
    LOOP
        CALL mistake('0', VARIADIC array_fill('CALL step(); CALL step()'::text, ARRAY[1 + pick(2)]));
        after := (TABLE all_cells);
        EXIT WHEN after <> before;
    END LOOP;
    IF pick(3) = 0 THEN
        CALL step();
    END IF;
    COMMIT;
    live := (TABLE all_cells);
END $$;

-- Returns the cells that should have their values from before the request, and do not. `written` has the reverted rows.
CREATE FUNCTION wrong_cells(before jsonb, after jsonb, live jsonb, written text[]) RETURNS text[] LANGUAGE sql RETURN ARRAY(
    SELECT cell FROM all_cells, jsonb_object_keys(before || after || cells) cell
    WHERE cells -> cell IS DISTINCT FROM before -> cell AND live -> cell IS NOT DISTINCT FROM after -> cell AND column_of(cell) <> 'doc'
      AND row_of(cell) = ANY (written)
       OR live = after AND cells -> cell IS DISTINCT FROM before -> cell);

-- If a revert is refused and nothing has happened since the request, its hint restores the earlier data too.
CREATE PROCEDURE play_round() LANGUAGE plpgsql AS $$
DECLARE
    before jsonb;
    after jsonb;
    live jsonb;
    written text[];
    hint text;
    statements text;
    wallet test.wallets;
BEGIN
    CALL play_request(before, after, live);
    SELECT * INTO wallet FROM test.wallets;
    BEGIN
        EXECUTE format($q$SELECT array_agg(substr(table_name, 8) || ' ' || key) FROM (%s) r WHERE outcome = 'reverted'$q$, undo()) INTO written;
    EXCEPTION WHEN object_not_in_prerequisite_state OR unique_violation THEN
        GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    END;
    COMMIT;

    IF hint IS NULL THEN
        PERFORM test.equal(wrong_cells(before, after, live, written), '{}', array_agg(name)::text) FROM test.active;
        PERFORM test.equal(wallets::text, wallet::text, 'the unaudited wallet') FROM test.wallets;
        INSERT INTO outcomes VALUES ('silent');
    ELSIF live = after THEN
        statements := replace(substring(hint FROM 'BEGIN;(.*?)COMMIT;'), '<the call>', undo());
        PERFORM test.holds(statements IS NOT NULL OR hint ~ '\{"?inexact test.wallets"?\}', hint);
        -- The hint can lack the triggers of a transaction that the refused call did not reach.
        IF statements IS NOT NULL AND (refusal(statements)).state IS NULL THEN
            PERFORM test.equal(cells, before, hint) FROM all_cells;
            INSERT INTO outcomes VALUES ('hinted');
        END IF;
    END IF;
    COMMIT;
END $$;

SELECT setseed(0.17);
-- The seed does not fix the rounds, so play on until each result has occurred.
DO $$
BEGIN
    FOR round IN 1 .. 600 LOOP
        EXIT WHEN round > test.short_or_long(30, 400) AND ARRAY(TABLE outcomes) @> '{silent, hinted}';
        CALL play_round();
    END LOOP;
END $$;
SELECT test.holds(array_agg(outcome) @> '{silent, hinted}', array_agg(DISTINCT outcome)::text) FROM outcomes;

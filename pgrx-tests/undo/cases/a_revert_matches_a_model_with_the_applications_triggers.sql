-- modules: none
-- Reverts random requests on boards and topics, with a random choice of the application's triggers in each round.
-- A deferred counter and a default child with a serial key are omitted, because they double without a warning.
\set key board_id
\set definition 'int NOT NULL REFERENCES boards ON DELETE CASCADE'
\ir ../revert_model.sql
ALTER TABLE boards ADD updated_at timestamptz, ADD closed_at timestamptz, ADD paid_at timestamptz, ADD slug text, ADD raises int DEFAULT 0,
                   ADD topic_count int DEFAULT 0;
CREATE TABLE covers (board_id int PRIMARY KEY REFERENCES boards ON DELETE CASCADE);
CALL audit();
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
    UPDATE boards SET topic_count = topic_count - 1 WHERE id = OLD.board_id;
    UPDATE boards SET topic_count = topic_count + 1 WHERE id = NEW.board_id;
    RETURN NULL;
END $$;
CREATE FUNCTION add_cover() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO covers VALUES (NEW.id); RETURN NULL; END $$;
SELECT format('CREATE TRIGGER %I BEFORE INSERT OR UPDATE ON boards FOR EACH ROW WHEN (is_active(%1$L)) EXECUTE FUNCTION derive()', name)
FROM unnest('{touch, close, pay, slug, count_down}'::text[]) name \gexec
CREATE TRIGGER tally AFTER INSERT OR UPDATE OR DELETE ON topics FOR EACH ROW WHEN (is_active('tally')) EXECUTE FUNCTION tally();
CREATE TRIGGER add_cover AFTER INSERT ON boards FOR EACH ROW WHEN (is_active('add_cover')) EXECUTE FUNCTION add_cover();

CREATE VIEW all_cells AS
SELECT coalesce(jsonb_object_agg(concat_ws(' ', name, id, key), value), '{}') AS cells
FROM (SELECT 'boards', id, to_jsonb(boards) - '{updated_at, lock_version}'::text[] FROM boards
      UNION ALL SELECT 'topics', id, to_jsonb(topics) FROM topics
      UNION ALL SELECT 'covers', board_id, to_jsonb(covers) FROM covers) r (name, id, cells), jsonb_each(cells);

-- Plays a request and, in one of three rounds, a later change. Returns the cells before and after the request, and now.
CREATE PROCEDURE play_request(OUT before jsonb, OUT after jsonb, OUT live jsonb) LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM boards;
    DELETE FROM test.active;
    INSERT INTO test.active SELECT name FROM unnest('{touch, close, pay, slug, count_down, tally, add_cover}'::text[]) name WHERE pick(5) < 2;
    INSERT INTO boards (a) SELECT generate_series(1, 3);
    INSERT INTO links (board_id) SELECT id FROM boards;
    before := (TABLE all_cells);
    LOOP
        CALL mistake('0', VARIADIC array_fill('CALL step(); CALL step()'::text, ARRAY[1 + pick(2)]));
        after := (TABLE all_cells);
        EXIT WHEN after <> before;
    END LOOP;
    IF pick(3) = 0 THEN
        CALL step();
    END IF;
    live := (TABLE all_cells);
END $$;

-- Returns the cells that should have their values from before the request, and do not.
CREATE FUNCTION wrong_cells(before jsonb, after jsonb, live jsonb, said text) RETURNS text[] LANGUAGE sql RETURN ARRAY(
    SELECT cell FROM all_cells, jsonb_object_keys(before || after || cells) cell
    WHERE cells -> cell IS DISTINCT FROM before -> cell AND live -> cell IS NOT DISTINCT FROM after -> cell AND column_of(cell) <> 'doc'
      AND strpos(said, 'public.' || replace(row_of(cell), ' ', '|') || '|') > 0
       OR live = after AND cells -> cell IS DISTINCT FROM before -> cell);

SELECT setseed(0.17);
\set round 0
\ir ../trigger_round.sql

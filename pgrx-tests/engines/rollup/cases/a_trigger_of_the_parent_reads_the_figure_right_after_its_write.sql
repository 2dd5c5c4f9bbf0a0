-- modules: none
-- A room counts its seats. When a seat is deleted, a trigger on room inserts seats until it reads a
-- count of 2.
CREATE TABLE room (id int PRIMARY KEY, taken int NOT NULL DEFAULT 0 CHECK (taken <= 2));
CREATE TABLE seat (id serial PRIMARY KEY, room_id int REFERENCES room);
SELECT community_core.create_counter('seat', 'room_id', 'room', 'taken');
CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    FOR attempt IN 1 .. 5 LOOP
        EXIT WHEN (SELECT taken = 2 FROM public.room);
        INSERT INTO public.seat (room_id) VALUES (NEW.id);
    END LOOP;
    RETURN NULL;
END $$;
CREATE TRIGGER fill AFTER UPDATE ON room FOR EACH ROW WHEN (NEW.taken < OLD.taken) EXECUTE FUNCTION fill();
INSERT INTO room VALUES (1);
INSERT INTO seat (room_id) VALUES (1), (1);
DELETE FROM seat WHERE id = 1;
SELECT test.equal(taken, 2, 'stored count'), test.equal((SELECT count(*) FROM seat), 2, 'actual seats') FROM room;

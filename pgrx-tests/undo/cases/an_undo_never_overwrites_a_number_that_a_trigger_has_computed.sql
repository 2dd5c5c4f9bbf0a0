-- modules: none
-- If a trigger arrives at another number than the logged one, it knows about rows that the undo does not write.
\ir ../reverting.sql
CREATE TABLE players (id int PRIMARY KEY, best int DEFAULT 0, games int NOT NULL DEFAULT 0 CHECK (games >= 0));
CREATE TABLE scores (id int PRIMARY KEY, player_id int REFERENCES players, points int);
CREATE TABLE games (id int PRIMARY KEY, player_id int REFERENCES players, code text UNIQUE);
CREATE FUNCTION find_best() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE public.players p SET best = (SELECT max(points) FROM public.scores WHERE player_id = p.id)
    WHERE id IN (OLD.player_id, NEW.player_id);
    RETURN NULL;
END $$;
CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE public.players SET games = games - 1 WHERE id = OLD.player_id;
    UPDATE public.players SET games = games + 1 WHERE id = NEW.player_id;
    RETURN NULL;
END $$;
CREATE TRIGGER find_best AFTER INSERT OR DELETE ON scores FOR EACH ROW EXECUTE FUNCTION find_best();
CREATE TRIGGER tally AFTER INSERT OR DELETE ON games FOR EACH ROW EXECUTE FUNCTION tally();
INSERT INTO players VALUES (1), (2), (3);
INSERT INTO scores VALUES (1, 1, 50);
INSERT INTO games VALUES (1, 2, 'a'), (2, 2, 'b');
SELECT audit_tables();

-- The later score leaves the wrong maximum as it is, so no entry shows that 50 is outdated.
CALL mistake('0', 'INSERT INTO scores VALUES (2, 1, 999)');
CALL later('1', 'INSERT INTO scores VALUES (3, 1, 70)');
SELECT test.equal(offer, '{inexact public.players}') FROM refusal(undo());
SELECT test.equal(state, NULL, detail) FROM refusal(undo('{inexact public.players}'));
SELECT test.equal(best, 70) FROM players WHERE id = 1;

-- Only one of the two games can return with its player.
CALL mistake('0', 'WITH player AS (DELETE FROM players WHERE id = 2) DELETE FROM games WHERE player_id = 2');
CALL later('1', $$INSERT INTO games VALUES (3, 1, 'b')$$);
SELECT test.equal(offer, '{inexact public.players, partial}') FROM refusal(undo());

-- Counting twice would violate the CHECK.
CALL mistake('0', $$INSERT INTO games VALUES (4, 3, 'c'), (5, 3, 'd')$$);
SELECT test.equal(state, NULL, detail) FROM refusal(undo());
SELECT test.equal(games, 0) FROM players WHERE id = 3;

-- Adding and subtracting leaves trailing zeros and rounding errors.
ALTER TABLE players ADD paid numeric DEFAULT 0, ADD hours float8 DEFAULT 0.1;
CREATE FUNCTION charge() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    sign int := CASE TG_OP WHEN 'INSERT' THEN 1 ELSE -1 END;
BEGIN
    UPDATE public.players SET paid = paid + sign * 9.99, hours = hours + sign * 0.2 WHERE id IN (OLD.player_id, NEW.player_id);
    RETURN NULL;
END $$;
CREATE TRIGGER charge AFTER INSERT OR DELETE ON games FOR EACH ROW EXECUTE FUNCTION charge();
CALL mistake('0', $$INSERT INTO games VALUES (6, 3, 'e')$$);
SELECT test.equal(state, NULL, detail) FROM refusal(undo());
SELECT test.equal(concat_ws(' ', games, paid, hours), '0 0 0.1') FROM players WHERE id = 3;

-- modules: none
-- slow
-- Four people like, withdraw and unmatch at random, while the side table is rebuilt in each way. The
-- model has a row for each yes that can still make a match.
\ir ../../../support/race.sql
SET search_path = public, community_core;
CREATE TABLE likes (who int, whom int, yes boolean, PRIMARY KEY (who, whom));
CREATE TABLE matches (a int, b int, PRIMARY KEY (a, b), CHECK (a < b));
SELECT create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches');
CREATE TABLE fresh (who int, whom int);
CREATE TABLE expected (LIKE matches INCLUDING ALL);
CREATE SEQUENCE spent_yeses;

CREATE FUNCTION act(x int, y int, action float8) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    says_yes boolean := EXISTS (SELECT FROM likes WHERE (who, whom, yes) = (x, y, true));
    pair int[] := ARRAY[least(x, y), greatest(x, y)];
    had_match boolean;
BEGIN
    IF action < 0.5 THEN
        INSERT INTO likes VALUES (x, y, true) ON CONFLICT (who, whom) DO UPDATE SET yes = true;
        IF NOT says_yes THEN
            INSERT INTO fresh VALUES (x, y);
            INSERT INTO expected SELECT pair[1], pair[2] FROM fresh WHERE (who, whom) = (y, x) ON CONFLICT DO NOTHING;
        END IF;
    ELSIF action < 0.7 THEN
        IF action < 0.6 THEN
            DELETE FROM likes WHERE (who, whom) = (x, y);
        ELSE
            UPDATE likes SET yes = false WHERE (who, whom) = (x, y);
        END IF;
        DELETE FROM fresh WHERE (who, whom) = (x, y);
    ELSIF action < 0.8 THEN
        -- The person withdraws and unmatches in one transaction, in either order.
        DELETE FROM matches WHERE ARRAY[a, b] = pair AND action < 0.75;
        UPDATE likes SET yes = false WHERE (who, whom) = (x, y);
        DELETE FROM matches WHERE ARRAY[a, b] = pair;
        DELETE FROM expected WHERE ARRAY[a, b] = pair;
        had_match := FOUND;
        DELETE FROM fresh WHERE (who, whom) = (x, y) OR had_match AND NOT says_yes AND ARRAY[who, whom] <@ pair;
    ELSIF action < 0.96 THEN
        DELETE FROM matches WHERE ARRAY[a, b] = pair;
        DELETE FROM expected WHERE ARRAY[a, b] = pair;
        IF FOUND THEN
            DELETE FROM fresh WHERE ARRAY[who, whom] <@ pair;
            PERFORM nextval('spent_yeses');
        END IF;
    ELSIF action < 0.98 THEN
        PERFORM rebuild_mutual_choice('likes');
    ELSE
        PERFORM create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches');
    END IF;
    PERFORM test.equal(ARRAY(SELECT m::text FROM matches m ORDER BY 1), ARRAY(SELECT e::text FROM expected e ORDER BY 1), 'matches');
END $$;

SELECT setseed(0.184);
SELECT format('SELECT act(%s, %s, %s)', x, (x + step) % 4, action)
FROM (SELECT floor(4 * random())::int, 1 + floor(3 * random())::int, random() FROM generate_series(1, test.short_or_long(400, 4000))) AS draw (x, step, action) \gexec
SELECT test.holds(last_value > 10, 'enough matches have ended') FROM spent_yeses;

SELECT run_maintenance_task('match_missing public.likes');
SELECT test.equal(count(*), 0, 'reports of missing matches') FROM status() WHERE check_name = 'match_missing' AND level <> 'ok';
SELECT format('DELETE FROM likes WHERE who = %s', who) FROM generate_series(0, 3) AS who \gexec
SELECT test.equal(count(*), 0, 'pairs in the side table') FROM likes_mutual;

-- A spent yes also survives a migration that rebuilds the side table.
TRUNCATE matches;
INSERT INTO likes VALUES (1, 2, true), (2, 1, true);
TRUNCATE matches;
DELETE FROM likes WHERE who = 2;
ALTER TABLE likes ALTER who TYPE bigint, ALTER whom TYPE bigint, ALTER yes TYPE boolean USING yes IS TRUE;
INSERT INTO likes VALUES (2, 1, true);
SELECT test.equal(count(*), 0, 'matches after the migration') FROM matches;
SELECT rebuild_mutual_choice('likes', make_matches => true);
SELECT test.equal(count(*), 1, 'matches on request') FROM matches;

-- A withdrawal that has waited for the other person's yes finds the new match. That is deleted in
-- a later transaction, so the person who withdrew cannot renew it alone.
INSERT INTO likes VALUES (3, 4, true);
CALL test.race('INSERT INTO likes VALUES (4, 3, true)', 'DELETE FROM likes WHERE who = 3');
DELETE FROM matches;
INSERT INTO likes VALUES (3, 4, true);
SELECT test.equal(count(*), 0, 'matches after the person who withdrew has said yes again') FROM matches;

-- Rolling back to a savepoint takes back the deletion of the match.
INSERT INTO likes VALUES (5, 6, true), (6, 5, true);
BEGIN;
DELETE FROM likes WHERE who = 5;
SAVEPOINT unmatch;
DELETE FROM matches;
ROLLBACK TO unmatch;
COMMIT;
DELETE FROM matches;
INSERT INTO likes VALUES (5, 6, true);
SELECT test.equal(count(*), 0, 'matches after the savepoint') FROM matches;

-- A withdrawal succeeds although the matches cannot be read.
SET community_core.follow_ddl = off;
ALTER TABLE matches RENAME TO lost;
DELETE FROM likes WHERE who = 3;
SELECT test.equal(count(*), 0, 'yeses of the person who withdrew') FROM likes_mutual WHERE a = 3 AND low_yes;

-- modules: none
-- slow
-- The choices of a mutual choice are deleted by mistake, before or after people end their matches.
\ir ../offers.sql
\ir ../../support/race.sql
SET timezone = 'Asia/Tokyo';
CREATE TABLE likes (id serial PRIMARY KEY, fair timestamptz NOT NULL DEFAULT '2020-01-01', who text NOT NULL, whom text NOT NULL,
                    yes boolean DEFAULT true, UNIQUE (fair, who, whom));
CREATE TABLE matches (fair timestamptz, a text, b text, PRIMARY KEY (fair, a, b), CHECK (a < b));
SELECT create_mutual_choice('likes', '{fair}', 'who', 'whom', 'yes', 'matches'), audit_tables();
CREATE PROCEDURE pair(a text, b text) LANGUAGE sql AS 'INSERT INTO likes (who, whom) VALUES (a, b), (b, a)';
CREATE VIEW state AS SELECT format('%s / %s', (SELECT string_agg(left(who, 1), '' ORDER BY who) FROM likes WHERE yes),
                                              (SELECT string_agg(left(a, 1), '' ORDER BY a) FROM matches));

CALL pair('ada, "the first"', 'bo'); CALL pair('cy', 'di'); CALL pair('ed', 'flo'); CALL pair('gus', 'hal');
DELETE FROM matches WHERE a = 'cy';
CALL mistake('job', 'DELETE FROM likes');
DELETE FROM matches WHERE a = 'ed';
INSERT INTO likes (who, whom) VALUES ('gus', 'hal');
DELETE FROM likes;
SELECT test.equal(offer, '{3 consents, partial}') FROM refusal(undo());
SELECT test.equal(staying(undo('{partial, 3 consents}')), '{likes 3, likes 4, likes 5, likes 6, likes 7}');
SELECT test.equal((TABLE state), 'abh / ag');

-- Bo ends a match. The application deletes it in a later transaction than the choices.
CALL mistake('bo', $$DELETE FROM likes WHERE 'bo' IN (who, whom)$$, $$DELETE FROM matches WHERE b = 'bo'$$);
SELECT undo('{partial, 1 consent}') \gexec
SELECT test.equal((TABLE state), 'ah / g');

-- A choice that stays deleted keeps its match from returning too.
CALL pair('ida', 'jo'); CALL pair('kai', 'lu');
CALL mistake('job', $$UPDATE likes SET yes = false WHERE who > 'i'; DELETE FROM matches WHERE a > 'i'$$);
DELETE FROM likes WHERE who = 'ida';
SELECT undo('{partial, 3 consents}') \gexec
SELECT test.equal((TABLE state), 'ahjkl / gk');

CALL mistake('job', $$CALL pair('max', 'nia')$$);
SELECT test.holds(detail ~ 'matches: consent', detail) FROM refusal(undo());
DELETE FROM matches WHERE a = 'max';
SELECT undo() \gexec

-- The undo's snapshot is older than the end of the match.
CALL mistake('job', $$DELETE FROM likes WHERE who = 'hal'$$);
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.dblink_exec('other', $$DELETE FROM matches WHERE a = 'gus'$$);
SELECT test.holds(detail ~ 'likes: consent', detail) FROM refusal(undo('{1 consent}'));
ROLLBACK;

SELECT stop_audit_changes('matches');
CALL mistake('job', $$DELETE FROM likes WHERE who = 'kai'$$);
-- A withdrawal under release 0.14.0 has left the other yes valid, so the undo would renew the match.
UPDATE likes_mutual SET high_yes = true WHERE a = 'kai';
DELETE FROM matches;
SELECT test.holds(detail ~ 'likes: consent', detail) FROM refusal(undo('{1 consent}'));

-- No written row explains the yes that this trigger gives.
INSERT INTO likes (who, whom, yes) VALUES ('o', 'p', true), ('q', 'r', true), ('o', 'r', false);
CALL mistake('job', $$DELETE FROM likes WHERE who >= 'o' AND yes$$);
CREATE FUNCTION agree() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE likes SET yes = true; RETURN NULL; END';
CREATE TRIGGER agree AFTER INSERT ON likes EXECUTE FUNCTION agree();
SELECT test.equal(ARRAY[state, detail], '{55000, ""}') FROM refusal(undo());

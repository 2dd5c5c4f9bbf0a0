-- modules: none
-- A match is deleted while both likes remain, and more likes arrive with triggers disabled. Then
-- create_mutual_choice, a migration and rebuild_mutual_choice each go through the likes again.
CREATE TABLE likes (who integer, whom integer, yes boolean DEFAULT true, PRIMARY KEY (who, whom));
CREATE TABLE matches (a integer, b integer, PRIMARY KEY (a, b), CHECK (a < b));
CREATE FUNCTION matched() RETURNS integer[] LANGUAGE sql AS 'SELECT ARRAY(SELECT b FROM matches ORDER BY b)';
PREPARE attach AS SELECT community_core.create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches');
INSERT INTO likes VALUES (1, 2), (2, 1), (1, 3), (1, 4);
EXECUTE attach;
SELECT test.equal(matched(), '{2}', 'people matched with person 1');
DELETE FROM matches;

ALTER TABLE likes DISABLE TRIGGER USER;
INSERT INTO likes VALUES (3, 1, true), (4, 1, NULL);
ALTER TABLE likes ENABLE TRIGGER USER;
EXECUTE attach;
EXECUTE attach;
SELECT test.equal(matched(), '{3}', 'the call makes only the match that the triggers missed');
ALTER TABLE likes ALTER yes TYPE boolean USING yes IS NOT FALSE;
SELECT test.equal(matched(), '{3, 4}', 'and so does a migration');
SELECT community_core.rebuild_mutual_choice('likes', make_matches => true);
SELECT test.equal(matched(), '{2, 3, 4}', 'people matched after the rebuild');

-- The feature is dropped and created again after one of several matches has ended.
DELETE FROM matches WHERE b = 3;
SELECT community_core.drop_mutual_choice('likes');
\set said `psql -qXAt -c "SELECT community_core.create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches')" 2>&1`
EXECUTE attach;
SELECT test.equal(matched(), '{2, 4}', 'people matched after the feature was created again');
SELECT substring(:'said' FROM 'SELECT community_core.rebuild.*') \gexec
SELECT test.equal(matched(), '{2, 3, 4}', 'people matched after the hint');

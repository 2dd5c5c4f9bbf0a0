-- modules: none
-- A protected column takes its default from a domain. The default changes between two inserts by a
-- second session.
\ir ../session.sql
CREATE DOMAIN points AS int DEFAULT 1;
CREATE TABLE player (id int PRIMARY KEY, points points);
GRANT ALL ON player TO anon;
SELECT community_core.protect_columns('player', maintained => '{points}');
SELECT test.commits('SET ROLE anon; INSERT INTO player VALUES (1, 99)');
ALTER DOMAIN points SET DEFAULT 2;
SELECT test.commits('SET ROLE anon; INSERT INTO player VALUES (2, 99)');
SELECT test.equal(array_agg(points::int ORDER BY id), '{1, 2}', 'points of the two players') FROM player;

-- modules: none
-- A team needs its captain, and the captain her team, so neither can be inserted before the other.
SET search_path = public, community_core;
CREATE TABLE teams (id int PRIMARY KEY, captain_id int NOT NULL, players_count int NOT NULL DEFAULT 0);
CREATE TABLE players (id int PRIMARY KEY, team_id int NOT NULL REFERENCES teams) PARTITION BY RANGE (id);
CREATE TABLE first_players PARTITION OF players FOR VALUES FROM (1) TO (3);
CREATE TABLE later_players PARTITION OF players DEFAULT;
ALTER TABLE teams ADD FOREIGN KEY (captain_id) REFERENCES players;
CREATE INDEX ON players (team_id);
SELECT create_rollup('teams', 'players_count', 'count(*)', 'players');
SELECT audit_changes('teams'), audit_changes('players');
WITH team AS (INSERT INTO teams VALUES (1, 1), (2, 3)) INSERT INTO players VALUES (1, 1), (2, 1), (3, 2);
WITH team AS (DELETE FROM teams) DELETE FROM players;

SELECT undo_transaction('teams', max(id)::text) FROM audit_log;
SELECT test.equal(string_agg(teams::text, ' ' ORDER BY id), '(1,1,2) (2,3,1)', 'restored teams') FROM teams;
SELECT test.equal(count(*), 0, 'rows that differ from the log')
FROM (SELECT * FROM verify_recording('teams') UNION ALL SELECT * FROM verify_recording('players')) differences;

SELECT undo_transaction('teams', max(id)::text) FROM audit_log;
SELECT test.equal((SELECT count(*) FROM teams) + count(*), 0, 'rows after undoing the undo') FROM players;

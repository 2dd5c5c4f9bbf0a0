-- modules: none
-- An import adds two evenings and the cards of one, which make a match. The two people then write to each other.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE evenings (id int PRIMARY KEY);
CREATE TABLE cards (evening int REFERENCES evenings ON DELETE CASCADE, chooser int, target int, yes boolean NOT NULL,
                    PRIMARY KEY (evening, chooser, target));
CREATE TABLE matches (id serial PRIMARY KEY, evening int NOT NULL REFERENCES evenings ON DELETE CASCADE, a int NOT NULL, b int NOT NULL,
                      UNIQUE (evening, a, b), CHECK (a < b));
CREATE TABLE messages (id int PRIMARY KEY, match int REFERENCES matches ON DELETE CASCADE);
SELECT create_mutual_choice('cards', '{evening}', 'chooser', 'target', 'yes', 'matches'), audit_tables();
CALL mistake('0', 'INSERT INTO evenings VALUES (1), (2); INSERT INTO cards VALUES (1, 3, 7, true), (1, 7, 3, true)');
INSERT INTO messages SELECT 1, id FROM matches;

SELECT test.holds(lines ~ 'evenings 1 still referenced; evenings 2 reverted; matches 1 consent', lines) FROM lines(revert('evenings', '{partial}'));
SELECT test.equal(count(*), 1, 'messages after the revert') FROM messages;

-- The same holds if the log does not show the match.
SELECT stop_audit_changes('matches');
CALL mistake('0', 'INSERT INTO evenings VALUES (3), (4); INSERT INTO cards VALUES (3, 3, 7, true), (3, 7, 3, true)');
SELECT lines(revert('evenings', '{partial}'));
SELECT test.equal(array_agg(evening ORDER BY evening), '{1, 3}') FROM matches;

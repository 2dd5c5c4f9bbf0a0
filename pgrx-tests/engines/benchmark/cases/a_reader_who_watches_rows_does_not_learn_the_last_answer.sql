-- modules: none
-- slow
-- The reader knows who answered last, and notes each team that appears or vanishes then. The two worlds differ only in
-- that last answer, so they must show the same teams.
\ir ../clock.sql
\ir ../community.sql
CALL define(maximum => 1);
-- Every way in which five people can answer yes or no, twice. Without a usual answer, most teams are unfit.
CREATE TEMP TABLE teams AS SELECT 10 * (2 * answers + world) AS first, answers, world FROM generate_series(0, 31) AS answers, generate_series(0, 1) AS world;
SELECT arrive(first + place, answers >> place & 1, first::text) FROM teams, generate_series(0, 4) AS place;
SELECT arrive(1000 + n, 0.2 + n / 200.0, 'others') FROM generate_series(1, 100) AS n;
CALL refresh();
CREATE VIEW told AS
SELECT count(*) FROM (SELECT FROM teams LEFT JOIN figures ON stage = first::text GROUP BY answers HAVING count(stage) = 1) AS differing;
SELECT test.equal(count(*), 40, 'teams with two or three times yes') FROM figures WHERE stage <> 'others';

BEGIN;
SELECT arrive(first + 5, world, first::text) FROM teams;
SAVEPOINT answered;
CALL refresh('31 days');
SELECT test.equal((TABLE told), 0, 'a sixth person answers');
ROLLBACK TO answered;
UPDATE figures_people SET tried = NULL;
CALL refresh('31 days');
SELECT test.equal((TABLE told), 10, 'the reader wins if a failed deal is repeated');
ROLLBACK;

-- One changed answer moves the average of five by more than the margin of error allows, so the team vanishes until its
-- block is renewed. That reveals the change, but not its direction.
UPDATE scores SET score = world FROM teams WHERE id = first;
CALL refresh();
SELECT test.equal((TABLE told), 20, 'the margin of error hides a team with a changed answer');
SELECT community_core.set_option('figures', 'max_error', '1000000');
SELECT test.equal((TABLE told), 0, 'a member answers again');
CALL refresh('31 days');
SELECT test.equal((TABLE told), 0, 'the blocks are settled');

SELECT arrive(first + 5 + n, n % 2, first::text) FROM teams, generate_series(0, 4) AS n;
CALL refresh();
SELECT test.equal(count(*), 64, 'five more people bring a new deal') FROM figures WHERE stage <> 'others';

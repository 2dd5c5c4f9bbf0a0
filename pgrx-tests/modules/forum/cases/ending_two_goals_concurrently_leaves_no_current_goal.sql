-- modules: forum
-- Three people have two active goals each. Two sessions pause or complete a person's goals at the
-- same time, for the third person under REPEATABLE READ.
\ir ../../../support/consequences/table.sql
\ir ../../../support/race.sql
INSERT INTO forum.track_goals (id) VALUES (test.id(11)), (test.id(12));
INSERT INTO forum.user_goal_history (user_id, goal_id)
SELECT test.id(person), test.id(goal) FROM generate_series(1, 3) person, generate_series(11, 12) goal ORDER BY goal;
CREATE FUNCTION test.ending(person integer, step text, goal integer) RETURNS text
RETURN format('SELECT concat(test.be(%s), forum.%s_goal(test.id(%s)))', person, step, goal);

CALL test.race(test.ending(1, 'pause', 11), test.ending(1, 'complete', 12));
CALL test.race(test.ending(2, 'complete', 12), test.ending(2, 'pause', 11));
SELECT test.equal(array_agg(test.number(current_goal_id) ORDER BY id), '{NULL,NULL,12}', 'current goal of each person') FROM forum.profiles;

SELECT test.dblink_exec('other', $$SET default_transaction_isolation = 'repeatable read'$$);
CALL test.race(test.ending(3, 'pause', 11), test.ending(3, 'pause', 12));
SELECT test.holds(error ~ 'could not serialize') FROM test.other;

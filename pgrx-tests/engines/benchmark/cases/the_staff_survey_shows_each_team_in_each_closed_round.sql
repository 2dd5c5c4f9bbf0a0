-- modules: none
-- The example survey has three questions and six closed rounds. A seventh round is closed after a
-- withdrawal, and an attempt is made to close an eighth without answers.
\ir ../../../../examples/survey/survey.sql
SELECT test.equal(count(*), 3 * 6 * 5, 'four teams and the total'), test.equal(max(round), 6, 'last published round') FROM trend;
SELECT test.holds(max(abs(average - truth)) <= 0.005, 'averages differ only by rounding')
FROM trend JOIN (SELECT question, round, team, avg(stars) AS truth FROM answers GROUP BY 1, 2, 3) AS recount USING (question, round, team);
SELECT test.fails('CALL close_round(1)', 'P0001', 'not open');

UPDATE answers SET question = 'Work/life balance' WHERE (round, question) = (7, 'workload');
DELETE FROM consents WHERE user_id = 60;
CALL close_round(7);
SELECT test.equal(max(contributors), 55, 'contributors to the total') FROM trend WHERE (round, question) = (7, 'Work/life balance');
INSERT INTO rounds VALUES (8);
SELECT test.fails('CALL close_round(8)', 'P0001', 'too few');

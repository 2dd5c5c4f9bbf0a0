-- modules: none
\ir ../../../../examples/survey/survey.sql
SELECT test.equal(count(*), 3 * 6 * 5, 'four teams and the total'), test.equal(max(round), 6) FROM trend;
SELECT test.equal(array_agg(DISTINCT average), '{5}', 'a unanimous team') FROM trend WHERE (question, team) = ('manager', 'Finance');
SELECT test.holds(max(abs(average - truth)) <= 0.011)
FROM trend JOIN (SELECT question, round, team, avg(stars) AS truth FROM answers GROUP BY 1, 2, 3) AS recount USING (question, round, team);

-- modules: none
-- slow
\ir ../clock.sql
\ir ../former_survey.sql
SELECT test.equal(count(*), 3 * 6 * 5, 'four teams and the total'), test.equal(max(round), 6) FROM trend;
SELECT test.holds(max(abs(average - truth)) <= 0.011)
FROM trend JOIN (SELECT question, round, team, avg(stars) AS truth FROM answers GROUP BY 1, 2, 3) AS recount USING (question, round, team);
SELECT test.fails('CALL close_round(1)', 'P0001', 'not open');

-- Two years with a round each quarter. Each month one person leaves, one withdraws, and one person's team is corrected.
CREATE TABLE kept AS TABLE results;
DO $$
BEGIN
    FOR month IN 1..24 LOOP
        DELETE FROM employees WHERE id = month * 7 % 61;
        UPDATE consents SET enabled = user_id <> month * 11 % 61;
        UPDATE answers SET team = 'Sales' WHERE employee_id = month * 13 % 61;
        CALL refresh('31 days', 'engines.survey');
        PERFORM test.equal(count(*), 0, 'the view stays empty') FROM engines.survey;
        IF month % 3 = 0 THEN
            INSERT INTO rounds VALUES (10 + month);
            INSERT INTO answers SELECT id, 10 + month, 'tools', team, 1 + (id + month) % 5 FROM employees;
            CALL close_round(10 + month);
            INSERT INTO kept SELECT * FROM results WHERE series = 'tools/' || 10 + month;
            PERFORM test.holds(FOUND, 'the round is published');
        END IF;
        PERFORM test.equal(count(*), 0, 'no published row changes')
        FROM ((TABLE results EXCEPT TABLE kept) UNION ALL (TABLE kept EXCEPT TABLE results)) AS changed;
    END LOOP;
END $$;

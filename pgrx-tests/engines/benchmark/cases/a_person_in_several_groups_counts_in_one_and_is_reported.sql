-- modules: none
-- slow
\ir ../clock.sql
\ir ../survey.sql
CALL define('question', '{question}');
CREATE VIEW warning AS SELECT value, hint FROM community_core.status() WHERE (check_name, object, level) = ('benchmark_groups', 'public.figures', 'warn');
INSERT INTO answers SELECT n, 'q' || q, NULL, NULL, CASE q WHEN 1 THEN 10 * n ELSE 45 END FROM generate_series(1, 7) AS n, generate_series(1, 2) AS q;
CALL refresh();
SELECT test.equal(count(*), 0, 'people with two latest values count nowhere') FROM figures_people;
SELECT test.holds((SELECT value = 7 AND hint ~ 'series.*one row for each person' FROM warning));

UPDATE answers SET stars = 10 * person;
CALL refresh();
SELECT test.equal(array_agg((question, contributors, average)::text), '{"(q1,7,40)"}', 'equal values count in one group') FROM figures WHERE question IS NOT NULL;
DELETE FROM answers WHERE person IN (2, 3) AND question = 'q2';
CALL refresh();
SELECT test.equal(contributors, 7, 'nobody moves') FROM figures WHERE question = 'q1';
SELECT test.equal((SELECT value FROM warning), 5);
DELETE FROM consents WHERE user_id = 4;
CALL refresh();
SELECT test.equal((SELECT value FROM warning), 4);
DELETE FROM answers WHERE question = 'q2';
CALL refresh();
SELECT test.equal(count(*), 0) FROM warning;

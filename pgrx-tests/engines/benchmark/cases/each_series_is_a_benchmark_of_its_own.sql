-- modules: none
-- slow
\ir ../clock.sql
\ir ../survey.sql
CALL define();
SELECT community_core.set_option('figures', 'subjects_are_users', 'on');
INSERT INTO answers SELECT n, 'q' || q, CASE WHEN n <= 5 THEN 'red' ELSE 'blue' END, NULL, 10 * q + n FROM generate_series(1, 10) AS n, generate_series(1, 3) AS q;
INSERT INTO answers VALUES (11, 'rare', 'red', NULL, 1);
CALL refresh();
SELECT test.equal(shown(), 'q1: 5 at 13, q2: 5 at 23, q3: 5 at 33'), test.equal(shown(NULL), 'q1: 10 at 16, q2: 10 at 26, q3: 10 at 36');
SELECT test.equal(count(*), 0, 'no figure spans two series') FROM figures WHERE series IS NULL;
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name ~ '^benchmark' AND level <> 'ok';
SELECT test.equal(array_agg(true_average ORDER BY dimensions), '{13,23,33,1}') FROM community_core.benchmark_accuracy('figures') WHERE dimensions ->> 'team' = 'red';

UPDATE answers SET stars = stars + 50 WHERE question = 'q2' AND team = 'red';
SELECT test.equal(shown(), 'q1: 5 at 13, q2: 5 at 23, q3: 5 at 33', 'a changed value hides nothing');
SET request.jwt.claims = '{"sub": "1"}';
SELECT test.equal(count(*), 6) FROM community_core.benchmark_position('figures') WHERE position = 'lower half';
RESET request.jwt.claims;
CALL refresh();
SELECT test.equal(shown(), 'q1: 5 at 13, q2: 5 at 73, q3: 5 at 33', 'a renewal');

DELETE FROM answers WHERE (person, question) = (1, 'q1');
SELECT test.equal(shown(), 'q2: 5 at 73, q3: 5 at 33', 'a deleted answer leaves at once, and only its series');
UPDATE answers SET team = 'blue' WHERE (person, question) = (2, 'q3');
SELECT test.equal(shown(), 'q2: 5 at 73', 'so does a moved one');
CALL refresh();
INSERT INTO answers SELECT n, 'q4', 'red', NULL, 40 + n FROM generate_series(1, 5) AS n;
INSERT INTO answers VALUES (1, 'q1', 'red', NULL, 11);
CALL refresh();
SELECT test.equal(shown(), 'q2: 5 at 73, q4: 5 at 43', 'people rest in their series alone');
CALL refresh('30 days');
SELECT test.equal(shown(), 'q1: 5 at 13, q2: 5 at 73, q4: 5 at 43');
DELETE FROM consents WHERE user_id = 3;
SELECT test.equal(shown(), NULL, 'one consent covers all series');
CALL refresh();

-- People who were published rest when the source loses or gains the column.
DELETE FROM answers WHERE question <> 'q2';
CALL define('question');
CALL refresh('29 days');
SELECT test.equal(count(*), 0) FROM figures;
CALL refresh('31 days');
SELECT test.equal(contributors, 5) FROM figures WHERE team = 'blue';
CALL define(dimensions => '{team,site}');
CALL refresh();
SELECT test.equal(count(*), 0) FROM figures;
UPDATE answers SET site = person;
CALL refresh('30 days');
SELECT test.equal(shown('blue'), 'q2: 5 at 28', 'with a wider label');

CALL define(dimensions => '{series}');
CALL refresh('30 days');
SELECT test.equal(count(*), 2, 'a dimension of that name stays one, with its total') FROM figures;

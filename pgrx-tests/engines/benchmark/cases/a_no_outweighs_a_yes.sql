-- modules: none
\ir ../staff.sql
ALTER TABLE consents ADD CONSTRAINT once UNIQUE (user_id, category);
CALL define('consents');
UPDATE consents SET enabled = true;
ALTER TABLE consents DROP CONSTRAINT once;
SELECT test.equal(published($$INSERT INTO consents VALUES (1, false, 'mail'), (1, NULL, 'benchmarks')$$), 5);
SELECT test.equal(published($$INSERT INTO consents VALUES (1, false, 'mail'); UPDATE consents SET category = 'benchmarks'$$), 0);
INSERT INTO consents VALUES (1, false), (2, false), (1, true), (2, true);
SELECT test.equal(published(), 0);
CALL refresh();
CALL refresh('31 days');
SELECT test.equal(published(), 0), test.equal(published('DELETE FROM consents WHERE NOT enabled; CALL refresh()'), 5);
SELECT test.equal(array_agg(value), '{2}') FROM warning;

SELECT hint FROM warning \gexec
CALL define('latest_consents', '{"staff": "id", "consents": "user_id"}');
SELECT test.equal(published(), 5), test.equal(count(*), 0, 'the hint ends the warning') FROM warning;
SELECT test.equal(published('INSERT INTO consents VALUES (3, false)'), 0);
DROP TABLE consents CASCADE;
SELECT test.equal(published(), 0), test.equal(count(*), 5, 'the memory stays') FROM figures_people;

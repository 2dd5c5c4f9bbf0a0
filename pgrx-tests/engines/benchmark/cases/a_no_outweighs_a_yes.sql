-- modules: none
-- slow
-- Five people are published, and their consent table then loses its unique key. Some of them get
-- both a yes and a no, until a view of their latest answers replaces the table.
\ir ../staff.sql
ALTER TABLE consents ADD CONSTRAINT once UNIQUE (user_id, category);
CALL define('consents');
UPDATE consents SET enabled = true;
ALTER TABLE consents DROP CONSTRAINT once;
SELECT test.equal(published($$INSERT INTO consents VALUES (1, false, 'mail'), (1, NULL, 'benchmarks')$$), 5, 'people published despite unrelated answers');
SELECT test.equal(published($$INSERT INTO consents VALUES (1, false, 'mail'); UPDATE consents SET category = 'benchmarks'$$), 0,
                  'people published once a no has the category');
INSERT INTO consents VALUES (1, false), (2, false), (1, true), (2, true);
SELECT test.equal(published(), 0, 'people published with a yes and a no');
CALL refresh();
CALL refresh('31 days');
SELECT test.equal(published(), 0, 'people published after the cooldown'),
       test.equal(published('DELETE FROM consents WHERE NOT enabled; CALL refresh()'), 5, 'people published without the refusals');
SELECT test.equal(array_agg(value), '{2}', 'people with conflicting answers') FROM warning;

SELECT hint FROM warning \gexec
CALL define('latest_consents', '{"staff": "id", "consents": "user_id"}');
SELECT test.equal(published(), 5, 'people published by their latest answers'), test.equal(count(*), 0, 'the hint ends the warning') FROM warning;
SELECT test.equal(published('INSERT INTO consents VALUES (3, false)'), 0, 'people published after a new no');
DROP TABLE consents CASCADE;
SELECT test.equal(published(), 0, 'people published without the consent table'), test.equal(count(*), 5, 'the memory stays') FROM figures_people;

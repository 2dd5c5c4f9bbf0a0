-- modules: none
-- Four blocks of five people are published, and one or two scores change in three of them. The
-- benchmark is refreshed at intervals over 210 simulated days.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
CALL form_block(1);
CALL form_block(6);
CALL form_block(11, 'alone');
CALL form_block(16, 'one change');
UPDATE scores SET score = score + 45 WHERE id IN (1, 2, 11, 12, 16);
CALL refresh('89 days');
SELECT test.equal(shown(NULL), '20 at 30');
CALL refresh('1 day');
SELECT test.equal(shown(), '5 at 30'), test.equal(shown('alone'), '5 at 30', 'the only block of its group');
CALL refresh('30 days');
SELECT test.equal(shown(), '10 at 39');
UPDATE scores SET score = score + 1 WHERE id IN (6, 7);
CALL refresh('59 days');
SELECT test.equal(shown(), '10 at 39', 'the second change is not the moment'), test.equal(shown('alone'), '5 at 30');
CALL refresh('1 day');
SELECT test.equal(shown('alone'), NULL);
CALL refresh('30 days');
SELECT test.equal(shown('alone'), '5 at 48'), test.equal(shown('one change'), '5 at 30');

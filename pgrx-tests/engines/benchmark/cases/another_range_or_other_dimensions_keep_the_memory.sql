-- modules: none
-- A published benchmark is defined again with a wider range, and later with another dimension. Each
-- time it is read after 29 and after 30 days.
\ir ../clock.sql
\ir ../community.sql
CALL form_block(1);
CALL define(maximum => 200);
SELECT arrive(6, 90);
CALL refresh('29 days');
SELECT test.equal(count(*), 0, 'statistics 29 days after the new range') FROM figures;
CALL refresh('1 day');
SELECT test.equal(shown(), '6 at 40');

CREATE VIEW chart AS TABLE figures;
SELECT test.fails($$CALL define('{industry,stage}', 200)$$, '2BP01');
DROP VIEW chart;
CALL define('{industry,stage}', 200);
CALL refresh('29 days');
SELECT test.equal(count(*), 0, 'statistics 29 days after the new dimension') FROM figures;
CALL refresh('1 day');
SET ROLE authenticated;
SELECT test.equal(shown(), '6 at 40');

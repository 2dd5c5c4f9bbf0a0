-- modules: none
-- Scores change in published blocks, which are refreshed a month later. First four of a block's
-- five scores become equal; then, without a fixed range, one change is far larger than the rest.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
CALL form_block(1);
CALL form_block(6);
UPDATE scores SET score = 77 WHERE id IN (1, 2, 3, 4);
UPDATE scores SET score = 90 WHERE id = 6;
CALL refresh('31 days');
SELECT test.equal(shown(), '5 at 30', 'the unfit block retires, and its changes do not count');

CALL truncate_all();
CALL define(maximum => NULL);
CALL form_block(1);
UPDATE scores SET score = score + CASE id WHEN 1 THEN 46 ELSE 1 END;
CALL refresh('31 days');
SELECT test.equal(shown(), '5 at 30', 'one change dominates');
UPDATE scores SET score = score + 25 WHERE id > 1;
CALL refresh();
SELECT test.equal(shown(), '5 at 60');

-- modules: none
-- Fifteen people are published in blocks of five when community_core.min_k is raised to 7.
\ir ../clock.sql
\ir ../community.sql
CALL form_block(1);
CALL form_block(6);
CALL form_block(11);
SET community_core.min_k = 7;
CALL refresh();
SELECT test.equal(shown(), NULL, 'a withdrawal would show the sum of five people');
CALL refresh('30 days');
CALL refresh('1 day');
SELECT test.equal(shown(), '15 at 30'), test.equal(min(cardinality(members)), 7, 'size of the smallest block') FROM figures_blocks;

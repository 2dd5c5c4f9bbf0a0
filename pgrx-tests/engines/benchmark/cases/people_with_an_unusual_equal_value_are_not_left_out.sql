-- modules: none
-- Ten people who all score 90 join a group with two published blocks, and cannot form a block on
-- their own. The benchmark is refreshed over two months.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
SELECT arrive(100 + n, n, 'idea') FROM generate_series(1, 30) AS n;
CALL form_block(1);
CALL form_block(6);
SELECT arrive(n, 90) FROM generate_series(11, 20) AS n;
CALL refresh();
SELECT test.equal(shown(), '10 at 30');
CALL refresh('31 days');
CALL refresh('15 days');
SELECT test.equal(shown(), '5 at 30', 'one block is enough to make them fit');
CALL refresh('15 days');
SELECT test.equal(shown(), '20 at 60');

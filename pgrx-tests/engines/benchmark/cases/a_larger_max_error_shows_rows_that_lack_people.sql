-- modules: none
-- Two of twelve people are above the range. At a fixed weight of 8 each, no max_error would ever show the other ten.
\ir ../clock.sql
\ir ../community.sql
SELECT arrive(n, CASE WHEN n <= 10 THEN 70 + n ELSE 120 END) FROM generate_series(1, 12) AS n;
CALL refresh();
SELECT test.equal(shown(), NULL, 'by default');
SELECT community_core.set_option('figures', 'max_error', '0.15');
SELECT test.equal(shown(), NULL, 'with a margin of 16 % for them');
SELECT community_core.set_option('figures', 'max_error', '0.2');
SELECT test.holds(abs(min(average) / (SELECT avg(score) FROM scores) - 1) <= 0.2, 'the row is shown, within max_error') FROM figures WHERE stage = 'seed';

-- modules: none
-- One question is answered by three teams of four, and another by one team of twelve and four teams
-- of four. A team needs five answers to be published.
\ir ../clock.sql
\ir ../survey.sql
CALL define();
INSERT INTO answers SELECT n, 'q1', n % 3, NULL, 2 * n FROM generate_series(1, 12) AS n;
CALL refresh();
SELECT test.equal(shown(NULL), 'q1: 12 at 13', 'three teams of four');
INSERT INTO answers SELECT n, 'q2', CASE WHEN n <= 12 THEN 'red' ELSE (n % 4)::text END, NULL, 100 - 2 * n FROM generate_series(1, 28) AS n;
CALL refresh();
SELECT test.equal(shown(), 'q2: 12 at 87'), test.equal(shown(NULL), 'q1: 12 at 13, q2: 28 at 71', 'one large team is not the total');

-- modules: none
-- A benchmark's source joins answers to a table of closed questions, which it does not watch. A
-- question with 20 answers is closed, and then six of these people answer another question.
\ir ../survey.sql
CREATE TABLE closed (name text);
SELECT community_core.create_benchmark('figures',
    'SELECT person AS subject, stars AS value, now() AS observed_at, question AS series, team FROM answers JOIN closed ON name = question',
    '{team}', consent => 'consents', watch => '{"answers": "person"}', minimum => 0, maximum => 100, band => 1);
INSERT INTO answers SELECT n, 'first', 'red', NULL, 2 * n FROM generate_series(1, 20) AS n;
SELECT community_core.refresh_benchmark('figures');
INSERT INTO closed VALUES ('first');
INSERT INTO answers SELECT n, 'second', 'red', NULL, n FROM generate_series(1, 6) AS n;
SELECT community_core.refresh_benchmark('figures');
SELECT test.equal(shown(), 'first: 20 at 21', 'not only the six who have answered again');

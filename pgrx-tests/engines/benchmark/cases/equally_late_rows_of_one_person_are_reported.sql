-- modules: none
-- slow
\ir ../clock.sql
CREATE TABLE answers (person integer, question integer, stars integer, at timestamptz);
CREATE TABLE consents AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 10) AS n;
CREATE PROCEDURE define(question_as text) LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('figures',
        format('SELECT person AS subject, stars AS value, at AS observed_at, question AS %I FROM answers', question_as),
        consent => 'consents', watch => '{"answers": "person"}', minimum => 0, maximum => 100)
$$;
CREATE VIEW warning AS SELECT value, hint FROM community_core.status() WHERE (check_name, level) = ('benchmark_groups', 'warn');

-- People 1 to 6 answer three questions at once, and person 7 without a time. Person 8 has a later answer too.
INSERT INTO answers SELECT n, q, n * q, CASE WHEN n <> 7 THEN date '2026-01-01' END FROM generate_series(1, 8) AS n, generate_series(1, 3) AS q;
INSERT INTO answers VALUES (8, 1, 5, '2026-01-02'), (9, 1, 5, NULL), (10, 1, 5, NULL), (10, 1, 6, '2026-01-01'), (1, 1, 5, '2025-01-01');
CALL define('question');
CALL refresh();
SELECT test.equal((SELECT value FROM warning WHERE hint ~ 'series'), 7, 'the first refresh counts them');
SELECT community_core.refresh_benchmark('figures', full => true);
SELECT test.equal((SELECT value FROM warning), 7, 'a full refresh counts the same');

INSERT INTO answers VALUES (1, 1, 9, '2026-01-03'), (2, 1, 9, '2026-01-03'), (8, 2, 9, '2026-01-02');
CALL refresh();
SELECT test.equal((SELECT value FROM warning), 6, 'a later row ends a tie, and an equally late one makes one');

CALL define('series');
CALL refresh();
SELECT test.equal(count(*), 0, 'a series separates the answers') FROM warning;

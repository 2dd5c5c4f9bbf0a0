-- modules: none
-- Twenty people of one team answer two questions. Some give the first one a second answer with the same time.
\ir ../clock.sql
SET client_min_messages = error;
CREATE TABLE answers (person int, question text, amount int, at date DEFAULT '2026-01-01');
CREATE TABLE consents AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 40) AS n;
INSERT INTO answers SELECT n, question, 50 + n FROM generate_series(1, 20) AS n, unnest('{q1,q2}'::text[]) AS question;
INSERT INTO answers SELECT n, 'q1', 90 FROM generate_series(1, 4) AS n;
CREATE VIEW shares AS SELECT array_agg(share ORDER BY dimensions) FROM community_core.benchmark_shares('figures') WHERE dimensions ? 'team';

SELECT community_core.create_benchmark('figures', 'SELECT person AS subject, amount AS value, at AS observed_at, question AS series, 1 AS team FROM answers',
    '{team}', consent => 'consents', watch => '{"answers": "person"}');
CALL refresh();
SELECT test.equal((TABLE shares), '{0.8,1.0}', 'only the first question lacks people');

INSERT INTO answers SELECT n, 'q1', n + extra FROM generate_series(21, 24) AS n, generate_series(40, 41) AS extra;
CALL refresh();
CALL refresh();
SELECT test.equal((TABLE shares), '{1.0}', 'the first question is hidden');
SELECT test.equal(concat_ws(' ', reason, people), 'below min_coverage 24')
FROM community_core.benchmark_coverage('figures') WHERE dimensions = '{"series": "q1", "team": "1"}';

INSERT INTO answers SELECT n, 'q1', 50 + n, '2026-01-02' FROM unnest('{1,2,3,4,21,22,23,24}'::int[]) AS n;
CALL refresh();
SELECT test.equal((TABLE shares), '{1.0,1.0}', 'later answers end the ties');

-- The same holds with a range, without series, and in the first refresh.
SELECT community_core.drop_benchmark('figures'), community_core.forget_rules('answers');
DELETE FROM answers WHERE question = 'q2' OR at > '2026-01-01' OR person > 20;
SELECT community_core.create_benchmark('figures', 'SELECT person AS subject, amount AS value, at AS observed_at, 1 AS team FROM answers',
    '{team}', consent => 'consents', watch => '{"answers": "person"}', minimum => 0, maximum => 100);
CALL refresh();
SELECT test.equal((TABLE shares), '{0.8}');
SELECT community_core.refresh_benchmark('figures', full => true);
SELECT test.equal((TABLE shares), '{0.8}', 'after a full refresh');

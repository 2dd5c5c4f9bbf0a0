-- modules: none
-- slow
-- The expiry is in the target view's consent, in its WHERE clause, in a join, in an inner view or in a consent view.
\ir ../clock.sql
SET client_min_messages = error;
CREATE TABLE users AS SELECT n AS id, 50 + n AS a, 50 + n AS b, 50 + n AS c, 50 + n AS d, 50 + n AS e, true AS agreed FROM generate_series(1, 10) AS n;
CREATE TABLE terms AS SELECT id AS user_id, current_date + 1 AS until FROM users;
ALTER TABLE users ADD PRIMARY KEY (id);
ALTER TABLE terms ADD PRIMARY KEY (user_id);
CREATE VIEW running AS SELECT user_id, 'benchmarks' AS category, true AS enabled FROM terms WHERE until > current_date;
CREATE VIEW in_consent AS SELECT id, a AS value, (SELECT until > now() FROM terms WHERE user_id = id) AS agreed FROM users;
CREATE VIEW in_where AS SELECT id, b AS value, agreed FROM users JOIN terms ON user_id = id WHERE until > now();
CREATE VIEW in_join AS SELECT id, c AS value, user_id IS NOT NULL AS agreed FROM users LEFT JOIN terms ON user_id = id AND until > localtimestamp;
CREATE VIEW in_inner AS SELECT id, d AS value, EXISTS (SELECT FROM running WHERE user_id = id) AS agreed FROM users;
SELECT community_core.benchmark_table('of_' || target, target::regclass, 'id', 'value', 'agreed')
FROM unnest('{in_consent,in_where,in_join,in_inner}'::text[]) AS target;
SELECT community_core.create_benchmark('of_running', 'SELECT id AS subject, e AS value, now() AS observed_at FROM users',
                                       consent => 'running', watch => '{"users": "id", "terms": "user_id"}');
SELECT community_core.refresh_benchmark('of_running');

CREATE VIEW shown AS SELECT name FROM community_core.benchmarks() WHERE EXISTS (SELECT FROM community_core.benchmark(name));
SELECT test.equal(count(*), 5, 'benchmarks with rows') FROM shown;
SELECT format('CALL pass(%L, %L)', '49 hours', name) FROM shown \gexec
SELECT test.equal(array_agg(name), NULL, 'after two days') FROM shown;

-- modules: none
-- slow
SET search_path = public, community_core;
\ir ../session.sql
CREATE TYPE team AS ENUM ('a', 'b', 'c');
CREATE TYPE purpose AS ENUM ('benchmarks');
CREATE TABLE consent_preferences (user_id int, category purpose, enabled boolean);
CREATE TABLE s (subject int, value int, team team, observed_at timestamptz DEFAULT now()) PARTITION BY LIST (team);
CREATE TABLE a PARTITION OF s FOR VALUES IN ('a');
CREATE TABLE b PARTITION OF s FOR VALUES IN ('b');
CREATE TABLE c PARTITION OF s DEFAULT;
INSERT INTO s SELECT n, 5 * n, (enum_range(NULL::team))[n % 3 + 1] FROM generate_series(1, 15) AS n;
INSERT INTO consent_preferences SELECT subject, 'benchmarks', true FROM s;
SELECT create_benchmark('pay', 'TABLE s', dimensions => '{team}', minimum => 0, maximum => 100);
SELECT refresh_benchmark('pay');
SELECT test.equal(count(team), 3) FROM pay;
DROP TABLE a;
SELECT test.equal(count(team), 2) FROM pay;
ALTER TABLE s DETACH PARTITION b;
SELECT test.equal(count(team), 1) FROM pay;
ALTER TYPE team RENAME VALUE 'c' TO 'd';
SELECT test.equal(count(team), 0) FROM pay;
SELECT test.is_refused('ALTER VIEW pay RENAME TO wages', '30 days.*drop_benchmark');
SELECT test.is_refused($$ALTER TYPE purpose RENAME VALUE 'benchmarks' TO 'figures'$$, '30 days.*drop_benchmark');

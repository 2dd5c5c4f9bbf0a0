-- modules: none
-- slow
-- People without a city get no row, a town of six hides every job, and a duration is no number.
\ir ../salaries.sql
\set run 'PGOPTIONS= psql -qX -o /dev/null 2>&1 -c'
UPDATE users SET city = NULL, shares = id > 1 WHERE id <= 5;
\set said `:run "SELECT publish(dimensions => '{city}', dry_run => true)"`
SELECT test.equal(:'said', '', 'only four consenting people lack a city');
UPDATE users SET shares = true;
\set said `:run "BEGIN; SELECT publish(dimensions => '{shares,city}', dry_run => n = 1) FROM generate_series(1, 2) AS n; ROLLBACK"`
SELECT test.equal(regexp_count(:'said', 'NOTICE:  5 people have NULL in dimension city'), 2, :'said');
SELECT format('ALTER TABLE users ADD place text GENERATED ALWAYS AS (%s) STORED', substring(:'said', 'coalesce.*?\)')) \gexec
\set said `:run "SELECT publish(dimensions => '{place}')"`
SELECT test.equal(:'said', ''), test.equal(count(*), 1, 'rows for these people') FROM pay WHERE place = 'unknown';
ALTER TABLE users ADD team_id int;
\set said `:run "SELECT publish(dimensions => '{team_id}', dry_run => true)"`
SELECT format('ALTER TABLE users ADD team text GENERATED ALWAYS AS (%s) STORED', substring(:'said', 'coalesce.*?\)')) \gexec

CREATE TABLE answers AS
SELECT n AS subject, 40 + n * 7 % 31 AS value, true AS consent, 'job ' || n % 3 AS job,
       CASE WHEN n <= 6 THEN 'town' ELSE 'city ' || n % 4 END AS city
FROM generate_series(1, 150) AS n;
\set run 'psql -qX -o /dev/null 2>&1 -c'
\set said `:run "SELECT community_core.benchmark_once('TABLE answers', '{city,job}')"`
SELECT test.equal(regexp_count(:'said', 'WARNING:  large groups of dimension job'), 1, :'said'), test.holds(:'said' !~ 'town|\d');
\set said `:run "SELECT community_core.benchmark_once('TABLE answers', '{job,city}')"`
SELECT test.equal(:'said', '', 'the job is listed first');
\set said `:run "SELECT community_core.benchmark_once('SELECT * FROM answers WHERE subject <= 147', '{city,job}')"`
SELECT test.equal(:'said', '', 'each job has 49 people');
UPDATE answers SET city = 'other' WHERE city <> 'city 0';
\set said `:run "SELECT community_core.benchmark_once('TABLE answers', '{city,job}')"`
SELECT test.equal(:'said', '', 'the city has two values');

SELECT test.fails($$SELECT publish('make_interval(id)')$$, '42804', 'extract\(epoch FROM x\)');
SELECT test.fails($$SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, current_date AS value, now() AS observed_at FROM users',
    consent => 'pay_consents', watch => '{"users": "id"}')$$, '42804', 'date, not numeric.*extract\(epoch FROM value\)');

-- modules: none
-- The tenant schemas east and west share one side schema. West tries to create, read and drop a
-- benchmark under a name that east already uses.
CREATE TABLE consents AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 5) AS n;
CREATE SCHEMA east CREATE TABLE scores (id integer, score integer) CREATE TABLE consents (LIKE public.consents);
CREATE SCHEMA west CREATE TABLE scores (id integer, score integer) CREATE TABLE consents (LIKE public.consents);
INSERT INTO east.scores SELECT n, 10 * n FROM generate_series(1, 5) AS n;
CREATE PROCEDURE define(name text, tables text, consent regclass) LANGUAGE sql AS $$
    SELECT community_core.create_benchmark(name, 'SELECT id AS subject, score AS value, now() AS observed_at FROM ' || tables, consent => consent)
$$;
SET community_core.side_schema = 'engines';
CALL define('own', 'east.scores', 'east.consents');
SELECT test.fails($$CALL define('own', 'west.scores', 'west.consents')$$, '42710', 'engines.own .* east, .* west .*side_schema');
SELECT community_core.drop_benchmark('own');

CALL define('pay', 'east.scores', 'consents');
SELECT community_core.refresh_benchmark('pay');
SELECT test.fails($$CALL define('pay', 'west.scores', 'consents')$$, '42710', 'engines.pay');
SELECT test.equal(min(average), 30, 'tenants that share their consents') FROM engines.pay;
SET search_path = west, public;
SELECT test.fails(format('SELECT community_core.%s(''pay'')', call), '42P01', 'engines.pay .* east, .* west')
FROM unnest('{drop_benchmark, refresh_benchmark, benchmark, benchmark_coverage, benchmark_shares, benchmark_position, benchmark_accuracy}'::text[]) AS call;
SELECT test.equal(min(average), 30, 'the qualified name') FROM community_core.benchmark('engines.pay');
SET search_path = east, public;
SELECT test.equal(min(average), 30, 'its own tenant') FROM community_core.benchmark('pay');
RESET search_path;
-- A source may gain or lose a schema, and a qualified name replaces the benchmark.
CALL define('pay', 'east.scores LEFT JOIN west.consents ON false', 'consents');
CALL define('pay', 'east.scores', 'consents');
CALL define('engines.pay', 'west.scores', 'consents');

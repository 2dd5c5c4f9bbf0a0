-- modules: all
-- slow
INSERT INTO auth.users (id, email) SELECT test.id(n), 'p' || n || '@example.org' FROM generate_series(1, 3) n;
CREATE TABLE test.huge AS SELECT repeat(repeat('a', 10000), 10000) AS value;
GRANT SELECT ON test.huge TO authenticated;
CREATE FUNCTION test.peak_megabytes() RETURNS integer LANGUAGE sql SECURITY DEFINER
RETURN substring(pg_read_file('/proc/self/status'), 'VmHWM:\s*(\d+)')::integer / 1024;
-- A new backend has a new peak.
\connect
SET statement_timeout = '30s';
SELECT test.be(1);
SELECT spaces.create_space('garden', 'Garden');
SELECT test.peak_megabytes() AS before \gset
SELECT test.fails('UPDATE spaces.profiles SET display_name = (TABLE test.huge)', '23514', '^column "display_name".{0,200}$');
SELECT test.fails($$INSERT INTO spaces.posts (space_id, title, body) SELECT id, 'A', (TABLE test.huge) FROM spaces.spaces$$, '23514', '"body"');
SELECT test.holds(test.peak_megabytes() - :before < 30, 'a stored value is refused unread');
SELECT test.fails($$UPDATE spaces.profiles SET display_name = repeat(repeat('a', 10000), 10000)$$, '23514', '"display_name"');
SELECT test.holds(test.peak_megabytes() - :before < 450, 'only PostgreSQL copies a sent value: ' || test.peak_megabytes() - :before);

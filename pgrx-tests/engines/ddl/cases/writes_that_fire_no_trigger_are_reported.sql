-- modules: none
-- slow
-- Features are set up on a table with an inheritance child, and on one with a foreign partition.
SET search_path = public, community_core;
CREATE VIEW bypassed AS SELECT * FROM status() WHERE check_name = 'attachment';
\set run 'psql -qXAt -c "SET search_path = public, community_core" 2>&1 -c'
CREATE TABLE users (id int PRIMARY KEY, pay int, shares boolean, name text, made_at timestamptz, friend int);
CREATE TABLE old_users () INHERITS (users);
CREATE TABLE row_calls AS SELECT unnest(ARRAY[
    $$SELECT protect_columns('users', immutable => '{name}')$$, $$SELECT create_value_rules('users', '{"name": "text 20"}')$$,
    $$SELECT create_canonical_pair('users', 'id', 'friend')$$]) AS call;
SET client_min_messages = error;
BEGIN;
SELECT test.fails(call, '55000', 'same call for public.old_users first') FROM row_calls;
SELECT replace(call, 'users', 'old_users'), call FROM row_calls \gexec
ROLLBACK;

-- A child that an earlier release accepted keeps neither these features nor a benchmark from being repaired.
DROP TABLE old_users;
SELECT benchmark_table('pay', 'users', 'id', 'pay', 'shares');
TABLE row_calls \gexec
SET community_core.follow_ddl = off;
CREATE TABLE old_users () INHERITS (users);
RESET community_core.follow_ddl;
ALTER TABLE users ADD note text;
CREATE TABLE calls AS SELECT unnest(ARRAY[
    $$audit_changes('users')$$, $$benchmark_table('pay', 'users', 'id', 'pay', 'shares')$$,
    $$protect_columns('users', immutable => '{name}')$$, $$create_value_rules('users', '{"name": "text 20"}')$$,
    $$create_retention_policy('users', 'made_at', '30 days', 'delete')$$, $$declare_people('users')$$,
    $$create_canonical_pair('users', 'id', 'friend')$$]) AS call;
SELECT 'SELECT ' || string_agg(call, '; SELECT ') AS all_calls FROM calls \gset
\set said `:run :'all_calls'`
SELECT test.equal(count(DISTINCT feature[1]), 7, :'said')
FROM regexp_matches(:'said', 'WARNING:  writes to the inheritance children of public.users \(public.old_users\) .* its (.*)', 'gn') AS feature;
SELECT test.equal(count(*), 9, 'features, of which declare_people adds three'), test.holds(bool_and((level = 'error') = (object ~ 'benchmark'))),
       test.holds(bool_and(hint ~ 'declarative partitioning')) FROM bypassed;
SELECT test.holds(note ~ 'inheritance', note) FROM audit_tables('{users}');

SELECT protect_columns('old_users', immutable => '{name}');
SELECT test.equal(count(*), 8, 'a child with the same feature is covered') FROM bypassed;
ALTER TABLE old_users NO INHERIT users;
SELECT test.equal(string_agg(detail, '; '), NULL) FROM bypassed;

-- A foreign partition on the second level. The wrapper has no handler, and is never read.
CREATE FOREIGN DATA WRAPPER nothing;
CREATE SERVER archive FOREIGN DATA WRAPPER nothing;
CREATE TABLE events (year int, title text) PARTITION BY RANGE (year);
CREATE TABLE old_events PARTITION OF events FOR VALUES FROM (0) TO (2020) PARTITION BY LIST (year);
SELECT protect_columns('events', immutable => '{title}');
SELECT test.equal(count(*), 0, 'local partitions have the triggers') FROM bypassed;
CREATE FOREIGN TABLE events_2019 PARTITION OF old_events FOR VALUES IN (2019) SERVER archive;
SELECT test.holds(bool_and(level = 'warn' AND detail ~ 'foreign partitions of public.events \(public.events_2019\)')) FROM bypassed;
\set said `:run "SELECT protect_columns('events', immutable => '{title}')"`
SELECT test.holds(:'said' ~ 'WARNING:  writes to the foreign partitions', :'said');
ALTER TABLE old_events DETACH PARTITION events_2019;
SELECT test.equal(string_agg(detail, '; '), NULL) FROM bypassed;

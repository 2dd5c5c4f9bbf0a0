-- modules: none
-- slow
-- Imitates the catalog of Citus. As there, a shard has the name of its table followed by a number.
\ir ../session.sql
SET search_path = public, community_core;
SET allow_system_table_mods = on;
CREATE TABLE pg_catalog.pg_dist_partition (logicalrelid regclass PRIMARY KEY);
GRANT SELECT ON pg_dist_partition TO PUBLIC;
CREATE FUNCTION pg_catalog.relation_is_a_known_shard(regclass) RETURNS boolean LANGUAGE sql RETURN $1::text ~ '_102\d+$';
RESET allow_system_table_mods;

CREATE TABLE items (id int PRIMARY KEY, other int NOT NULL, yes boolean NOT NULL, amount int, total int NOT NULL DEFAULT 0,
                    name text, made_at timestamptz, person uuid, UNIQUE (id, other));
CREATE TABLE near (LIKE items INCLUDING ALL);
CREATE TABLE items_102008 (LIKE items INCLUDING ALL);
CREATE TABLE matches (a int, b int, PRIMARY KEY (a, b), CHECK (a < b));
CREATE TABLE consents (user_id int PRIMARY KEY, category text, enabled boolean);
CREATE VIEW consents_of_items AS SELECT id AS user_id, 'benchmarks' AS category, yes AS enabled FROM items;
INSERT INTO pg_dist_partition VALUES ('items'), ('matches');

SELECT test.fails('SELECT ' || replace(call, '@', name), '0A000', 'table public.' || name || ' is managed by Citus')
FROM unnest('{items, items_102008}'::text[]) AS name, unnest(ARRAY[
    $$create_rollup('near', 'total', 'count(*)', '@', '{other}', '{id}')$$, $$create_rollup('@', 'total', 'count(*)', 'near', '{other}', '{id}')$$,
    $$create_counter('@', 'other', 'near', 'total')$$, $$create_sum('near', 'other', 'amount', '@', 'total')$$,
    $$audit_changes('@')$$, $$audit_changes('near', '@')$$, $$create_audit_log('@')$$,
    $$benchmark_table('pay', '@', 'id', 'amount', 'yes')$$, $$create_bracket_view('pay', '@', 'id', 'amount', 'yes', '{0, 10, 20}')$$,
    $$create_benchmark('pay', 'SELECT id AS subject, amount AS value, made_at AS observed_at FROM @', consent => 'consents', watch => '{"@": "id"}')$$,
    $$create_benchmark('pay', 'SELECT id AS subject, amount AS value, made_at AS observed_at FROM @', consent => 'consents')$$,
    $$create_canonical_pair('@', 'id', 'other')$$, $$create_mutual_choice('@', '{}', 'id', 'other', 'yes', 'near')$$,
    $$create_retention_policy('@', 'made_at', '30 days', 'delete')$$,
    $$create_retention_policy('near', 'made_at', '30 days', 'summarize', '{"id": "other", "total": "count(*)"}', '@')$$,
    $$protect_columns('@', immutable => '{name}')$$, $$create_value_rules('@', '{"name": "text 20"}')$$,
    $$declare_people('@')$$, $$declare_personal_data('@', 'person')$$]) AS call;
SELECT test.fails($$SELECT create_mutual_choice('near', '{}', 'id', 'other', 'yes', 'matches')$$, '0A000', 'public.matches is managed by Citus');
SELECT test.fails($$SELECT create_benchmark('pay', 'SELECT id AS subject, amount AS value, made_at AS observed_at FROM near',
                                            consent => 'consents_of_items')$$, '0A000', 'public.items is managed by Citus');

SELECT test.holds(NOT recorded AND note ~ 'Citus', note) FROM audit_tables('{items}');
SELECT test.equal(array_agg(table_name ORDER BY table_name) FILTER (WHERE recorded), '{public.consents, public.near}'),
       test.equal(count(*) FILTER (WHERE note ~ 'Citus'), 3, 'skipped tables') FROM audit_tables();
INSERT INTO near (id, other, yes) VALUES (1, 2, true);
SELECT test.equal(count(*), 1, 'entries of a local table') FROM audit_history('near', key => '1');
SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE level <> 'ok' AND concat(object, detail) ~ 'items|matches';

-- Citus converts a local table by renaming it to a shard.
SELECT test.is_refused('ALTER TABLE public.near RENAME TO near_102009', 'managed by Citus');

-- It distributes a table without any statement that fires an event trigger.
CREATE TABLE likes (id int PRIMARY KEY, near_id int REFERENCES near);
CREATE INDEX ON likes (near_id);
SELECT create_rollup('near', 'total', 'count(*)', 'likes'), protect_columns('near', immutable => '{name}');
INSERT INTO pg_dist_partition VALUES ('near');
SELECT test.holds(bool_and(problem ~ 'public.near is managed by Citus'), 'a rollup reports its parent') FROM attachments('likes');
SELECT test.holds(bool_or(level = 'error' AND detail ~ 'Citus')) FROM status();
SELECT test.holds(string_agg(line, ' ') ~ 'Citus', 'doctor() names Citus') FROM doctor() AS line;

-- The calls that remove the features still work, and end the report.
SELECT count(*) FROM audit_tables(tables => '{consents}', skip => '{near}');
SELECT undo FROM attachments() WHERE problem IS NOT NULL \gexec
SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE detail ~ 'Citus';

-- modules: none
-- slow
-- A consent view selects the latest answers of 300 members with row_number(). The planner expects one row from it.
-- A function counts the rows that the window returns.
CREATE TABLE members (id integer PRIMARY KEY, wage integer) WITH (autovacuum_enabled = off);
CREATE TABLE answers (id serial PRIMARY KEY, user_id integer, category text DEFAULT 'benchmarks', enabled boolean) WITH (autovacuum_enabled = off);
CREATE INDEX ON answers (user_id, id);
ANALYZE members, answers;
INSERT INTO members SELECT n, 3000 + n * 37 % 2000 FROM generate_series(1, 300) AS n;
INSERT INTO answers (user_id, enabled) SELECT id, id % 6 > 0 FROM members;
\ir ../reads.sql
CREATE VIEW latest WITH (security_invoker) AS
SELECT user_id, category, enabled FROM (
    SELECT *, row_number() OVER (PARTITION BY user_id, category ORDER BY id DESC) AS place FROM answers) AS ranked
WHERE place = 1 AND counted(place::integer);
SET client_min_messages = error;

-- The steps run with the statistics of the empty tables, and then with fresh ones.
SELECT step FROM unnest('{SELECT,ANALYZE}'::text[]) WITH ORDINALITY AS prepared (preparation, pass), unnest(ARRAY[
    preparation,
    $$SELECT community_core.create_benchmark('figures', 'SELECT id AS subject, wage AS value, now() AS observed_at FROM members',
          consent => 'latest', watch => '{"members": "id", "answers": "user_id"}', minimum => 0, maximum => 4900)$$,
    $$CALL reads_at_most(10 * 300, 'SELECT community_core.refresh_benchmark(''figures'')')$$,
    $$CALL reads_at_most(300, 'UPDATE members SET wage = wage - 1 WHERE id % 5 = 0')$$,
    $$CALL reads_at_most(3 * 300, 'SELECT community_core.refresh_benchmark(''figures'')')$$,
    $$CALL reads_at_most(10 * 300, 'SELECT community_core.refresh_benchmark(''figures'', full => true)')$$,
    $$CALL reads_at_most(10 * 300, 'SELECT FROM community_core.benchmark_accuracy(''figures'')')$$,
    $$SELECT test.equal(people, 250) FROM community_core.benchmark_accuracy('figures')$$,
    $$SELECT community_core.set_option('figures', 'brackets', '{3000,3500,4000,4500,5000}')$$,
    $$CALL reads_at_most(3 * 300, 'SELECT FROM figures')$$,
    $$SELECT community_core.drop_benchmark('figures'), community_core.forget_rules('members')$$]) WITH ORDINALITY AS steps (step, place)
ORDER BY pass, place \gexec

-- modules: none
-- A benchmark of rents in two towns is read through its view and its functions while PostgreSQL is
-- forced to use parallel plans.
CREATE TABLE rents (person int PRIMARY KEY, rent int, town text);
CREATE TABLE consents (user_id int PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);
INSERT INTO rents SELECT n, 700 + 10 * n, 'town ' || n % 2 FROM generate_series(1, 40) AS n;
INSERT INTO consents SELECT person FROM rents;
SELECT community_core.create_benchmark('public.rent', 'SELECT person AS subject, rent AS value, now() AS observed_at, town FROM rents',
    '{town}', consent => 'consents', watch => '{"rents": "person"}');
SELECT community_core.refresh_benchmark('public.rent'), community_core.set_option('rent', 'subjects_are_users', 'on');
SELECT set_config(name, 'on', false) FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query');
SET request.jwt.claims = '{"sub": "1"}';
SELECT count(*) AS towns FROM rent WHERE town IS NOT NULL \gset
SELECT test.equal(:towns, 2, 'towns published');
-- An assertion in the same query would forbid the parallel plan.
SELECT format('SELECT count(*) FROM community_core.%s(''public.rent'')', name)
FROM unnest('{benchmark,benchmark_coverage,benchmark_shares,benchmark_position,benchmark_accuracy}'::text[]) AS name \gexec
SELECT count(*) AS benchmarks FROM community_core.benchmarks() \gset
SELECT test.equal(:benchmarks, 1, 'benchmarks listed');

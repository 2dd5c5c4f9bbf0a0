-- modules: none
-- slow
ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO PUBLIC, anon, authenticated;
SELECT community_core.install_module('founders', 'public');
SELECT test.equal(has_table_privilege('anon', 'irs_by_group', 'SELECT'), false);
ALTER TABLE auth.users ADD IF NOT EXISTS is_anonymous boolean;
INSERT INTO auth.users (id, is_anonymous) SELECT test.id(n), n = 5 FROM generate_series(1, 5) AS n;
INSERT INTO profiles (id, stage) SELECT id, 'seed' FROM auth.users;
INSERT INTO consent_preferences (user_id, category, enabled) SELECT id, 'benchmarks', true FROM auth.users;
INSERT INTO investor_readiness_scores (user_id, overall_score) SELECT test.id(n), 10 * n FROM generate_series(1, 5) AS n;
SELECT refresh_benchmark_aggregates() FROM generate_series(1, 2);
SELECT test.equal(count(*), 0) FROM irs_by_group;
UPDATE auth.users SET is_anonymous = false;
SELECT refresh_benchmark_aggregates();
SELECT test.be(1);
SELECT test.equal(count(*), 2) FROM irs_by_group;
SELECT set_config('request.jwt.claims', json_build_object('sub', test.id(9), 'is_anonymous', true)::text, false);
SELECT test.equal(count(*), 0) FROM irs_by_group;

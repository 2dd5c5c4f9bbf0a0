-- modules: founders
-- Ten founders have a score, and two of them are anonymous sign-ins. No trigger watches auth.users.
ALTER TABLE auth.users ADD IF NOT EXISTS is_anonymous boolean;
INSERT INTO auth.users (id, is_anonymous) SELECT test.id(n), n <= 2 FROM generate_series(1, 10) AS n;
INSERT INTO founders.profiles SELECT id, 'seed', 'health' FROM auth.users;
INSERT INTO founders.investor_readiness_scores (user_id, overall_score) SELECT test.id(n), 40 + 3 * n FROM generate_series(1, 10) AS n;
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT id, 'benchmarks', true FROM auth.users;
\set people '(SELECT published FROM community_core.benchmark_coverage(''founders.irs_by_group'') WHERE dimensions = ''{}'')'

SET community_core.allow_anonymous_sign_ins = on;
SELECT founders.refresh_benchmark_aggregates();
SELECT test.equal(count(*), 10, 'stored brackets'), test.equal(:people, 10, 'while such accounts are allowed') FROM founders.irs_by_group_people;
RESET community_core.allow_anonymous_sign_ins;
SELECT test.equal(:people, 8, 'once they are not');
SELECT founders.refresh_benchmark_aggregates();
UPDATE auth.users SET is_anonymous = false WHERE id = test.id(1);
SELECT test.equal(:people, 9, 'after an account has become permanent');

-- Two different scores with one time make a founder missing.
INSERT INTO founders.investor_readiness_scores (user_id, overall_score) SELECT test.id(3), unnest('{10,90}'::integer[]);
SELECT test.equal(min(share), 0.8, 'eight of nine') FROM founders.benchmark_shares();
INSERT INTO founders.investor_readiness_scores (user_id, overall_score) SELECT test.id(n), unnest('{10,90}'::integer[]) FROM generate_series(4, 5) AS n;
SELECT founders.refresh_benchmark_aggregates();
SELECT test.equal(array_agg(DISTINCT reason), '{below min_coverage}') FROM community_core.benchmark_coverage('founders.irs_by_group');

-- modules: founders
-- slow
\set brackets '(SELECT value FROM community_core.options(''founders.irs_by_group'') WHERE name = ''brackets'')'
SELECT test.equal(:brackets, 'on', 'a new installation');

SELECT community_core.set_option('founders.irs_by_group', 'brackets', NULL);
SELECT community_core.upgrade_modules(), community_core.install_module('founders');
SELECT test.equal(:brackets, NULL, 'the choice of blocks outlasts an upgrade and a repair');
SELECT test.equal(count(*), 0, 'differences') FROM community_core.verify_module('founders');

SELECT community_core.set_option('founders.irs_by_group', 'brackets', 'on');
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 6) AS n;
INSERT INTO founders.profiles SELECT id, 'seed', 'health' FROM auth.users;
INSERT INTO founders.investor_readiness_scores (user_id, overall_score) SELECT test.id(n), 41 + 10 * (n % 3) FROM generate_series(1, 6) AS n;
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT id, 'benchmarks', true FROM auth.users;
SELECT test.equal(min(avg_irs_score), 50, 'the middles of the ninths, without a refresh') FROM founders.benchmark_stage_aggregates;
UPDATE founders.consent_preferences SET enabled = false WHERE user_id = test.id(1);
SELECT test.equal(min(founder_count), 5, 'five remain after a withdrawal') FROM founders.benchmark_stage_aggregates;

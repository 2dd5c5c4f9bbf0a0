-- modules: founders
-- slow
\set brackets '(SELECT value FROM community_core.options(:''benchmark'') WHERE name = ''brackets'')'
\set benchmark founders.irs_by_group
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 10) AS n;
INSERT INTO founders.profiles SELECT id, 'seed', 'health' FROM auth.users;
INSERT INTO founders.investor_readiness_scores (user_id, overall_score) SELECT test.id(n), 40 + n - n % 2 FROM generate_series(1, 10) AS n;
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT id, 'benchmarks', true FROM auth.users;

SELECT community_core.remove_module('founders');
SELECT community_core.install_module('founders');
SELECT test.equal(:brackets, 'on', 'brackets outlast a removal');
SELECT test.equal(min(founder_count), 10, 'without a cooldown') FROM founders.benchmark_stage_aggregates;

\set benchmark site.irs_by_group
CREATE SCHEMA site;
CREATE TABLE site.profiles AS TABLE founders.profiles;
CREATE TABLE site.investor_readiness_scores AS TABLE founders.investor_readiness_scores;
CREATE TABLE site.consent_preferences AS TABLE founders.consent_preferences;
SELECT community_core.install_module('founders', 'site');
SELECT test.equal(:brackets, NULL, 'stored consents were given for blocks');
SELECT site.refresh_benchmark_aggregates();
SELECT test.equal(min(founder_count), 10, 'the adopted founders') FROM site.benchmark_stage_aggregates;

SELECT community_core.remove_module('site');
UPDATE site.consent_preferences SET enabled = false WHERE user_id = test.id(1);
SELECT community_core.install_module('founders', 'site');
SELECT test.equal(:brackets, NULL, 'blocks outlast a removal');
SELECT site.refresh_benchmark_aggregates();
SELECT test.equal(count(*), 0, 'a withdrawal during the removal leaves half of the stage') FROM site.benchmark_stage_aggregates;

UPDATE site.consent_preferences SET enabled = true;
CREATE SCHEMA other;
CREATE TABLE other.profiles AS TABLE site.profiles;
CREATE TABLE other.investor_readiness_scores AS TABLE site.investor_readiness_scores;
CREATE TABLE other.consent_preferences AS TABLE site.consent_preferences;
SELECT community_core.install_module('founders', 'other');
SELECT other.refresh_benchmark_aggregates();
SELECT test.equal(min(founder_count), 10, 'the founders before the data is dropped') FROM other.benchmark_stage_aggregates;

SELECT community_core.remove_module('other', drop_data => true);
UPDATE other.consent_preferences SET enabled = false WHERE user_id = test.id(1);
SELECT community_core.install_module('founders', 'other');
SELECT other.refresh_benchmark_aggregates();
SELECT test.equal(count(*), 0, 'adopted scores are not published again without one founder') FROM other.benchmark_stage_aggregates;

SELECT community_core.forget_rules('other.investor_readiness_scores'), community_core.refresh_benchmark('other.irs_by_group');
SELECT test.equal(count(*), 1, 'stages after forget_rules') FROM other.benchmark_stage_aggregates;
SELECT community_core.remove_module('other');
SELECT community_core.remove_module('other', drop_data => true);
SELECT community_core.install_module('founders', 'other');
SELECT other.refresh_benchmark_aggregates();
SELECT test.equal(count(*), 0, 'stages after a removal in two steps') FROM other.benchmark_stage_aggregates;

-- The module's views prevent drop_benchmark, so the hint for narrower brackets must do without it.
\set narrower 'SELECT community_core.set_option(''founders.irs_by_group'', ''brackets'', ''{0,35,45,55,65,100}'')'
\set said `psql -qX -c :'narrower' 2>&1`
BEGIN;
SELECT substring(:'said', 'HINT: +Run (.*?\)), and') \gexec
:narrower;
SELECT test.equal(count(*), 0, 'stages with narrower brackets') FROM founders.benchmark_stage_aggregates;
UPDATE founders.irs_by_group_memory SET rests_until = rests_until - interval '31 days';
SELECT test.equal(min(founder_count), 10, 'founders a month later') FROM founders.benchmark_stage_aggregates;
ROLLBACK;

SELECT community_core.remove_module('founders');
SELECT test.equal(count(*), 1, 'remembered publications') FROM community_state.rule WHERE table_name ~ '^founders';
SELECT community_core.remove_module('founders', drop_data => true);
SELECT test.equal(count(*), 0, 'the publications of dropped scores') FROM community_state.rule WHERE table_name ~ '^founders';

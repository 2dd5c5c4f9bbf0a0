-- release: 0.13.0
-- slow
-- Before the update, member 901 disabled a consent and left a cohort, and 902 deleted a consent. The
-- server moved 901 to another organization, deleted two organizations, and stored an unknown tier.
\set modules founders,tenancy
\ir ../../support/only_modules.sql
SET search_path = founders, tenancy;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(901, 903) n;
INSERT INTO social_feed_posts (author_id, content) SELECT test.id(n), 'Before the update' FROM generate_series(901, 903) n;
INSERT INTO consent_preferences (user_id, category, enabled) VALUES (test.id(901), 'social_feed', false), (test.id(902), 'social_feed', true);
DELETE FROM consent_preferences WHERE user_id = test.id(902);
INSERT INTO cohorts (id, name) VALUES (test.id(900), 'Spring');
INSERT INTO cohort_members (cohort_id, user_id, left_at) VALUES (test.id(900), test.id(901), now());
INSERT INTO communities (id, tier_required) VALUES (test.id(900), 7);
INSERT INTO organizations (id, name, slug) SELECT test.id(n), 'Firm', 'firm-' || n FROM generate_series(911, 914) n;
INSERT INTO customers (organization_id, name, status) SELECT test.id(n), 'Wilma ' || n, 'active' FROM generate_series(911, 914) n;
INSERT INTO tenancy.profiles (id, organization_id) VALUES (test.id(901), test.id(911));
UPDATE organization_members SET organization_id = test.id(912) WHERE user_id = test.id(901);
DELETE FROM organizations WHERE id IN (test.id(913), test.id(914));

ALTER EXTENSION community_core UPDATE;
CALL community_core.catch_up();
CALL community_core.maintain();
SELECT community_core.install_module('tenancy');
SELECT test.be(901);
SELECT test.equal(count(*), 0, 'customers of the former organization') FROM customers;
SELECT test.equal(count(*), 0, 'cohorts') FROM cohorts;
SELECT test.be(903);
SELECT test.equal(array_agg(author_id), ARRAY[test.id(903)]) FROM social_feed_posts WHERE content = 'Before the update';

SELECT test.be('none');
INSERT INTO communities (id, tier_required) VALUES (test.id(900), 7)
ON CONFLICT (id) DO UPDATE SET tier_required = excluded.tier_required, is_sponsored = true;
SELECT test.fails('UPDATE communities SET tier_required = 3 WHERE id = test.id(900)', '23514', 'tier_required');
SELECT test.fails('INSERT INTO communities (tier_required) VALUES (-1)', '23514', 'tier_required');

CREATE VIEW test.kept AS SELECT count(DISTINCT organization_id) FROM tenancy.audit_logs WHERE concat(old_data, new_data) ~ 'Wilma 91[34]';
CREATE VIEW test.hints AS SELECT hint FROM community_core.status() WHERE check_name = 'closed_organization' AND level = 'warn';
TABLE test.hints \gexec
CALL community_core.maintain();
SELECT test.equal((TABLE test.kept), 2, 'deleted organizations with values, after the update and the unchanged hint');
BEGIN;
SELECT substring(hint FROM 'to keep their values: (.*?;)') FROM test.hints \gexec
SELECT test.equal(count(*), 0, 'warnings after keeping') FROM test.hints;
ROLLBACK;
SELECT substring(hint FROM 'undone: (.*?;)') FROM test.hints \gexec
CALL community_core.maintain();
SELECT test.equal((TABLE test.kept), 0, 'deleted organizations with values'), test.equal(count(*), 0, 'warnings') FROM test.hints;
SELECT test.equal(count(*), 0, 'faults') FROM community_core.verify_audit('tenancy.audit_logs');

-- modules: none
-- slow
SELECT test.holds(count(*) FILTER (WHERE kind = 'table') > 5 AND every(effect = 'add')) FROM community_core.plan_module('tenancy');
SELECT test.equal(to_regnamespace('auth'), NULL, 'a plan changes nothing');
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1));

CREATE SCHEMA app;
CREATE TABLE app.social_feed_posts (id uuid PRIMARY KEY, author_id uuid NOT NULL, content text NOT NULL, reaction_count integer NOT NULL DEFAULT 0);
INSERT INTO app.social_feed_posts VALUES (test.id(10), test.id(1), 'Liked', 7), (test.id(11), test.id(2), 'Of nobody', 0);
ALTER TABLE app.social_feed_posts ENABLE ROW LEVEL SECURITY;
CREATE POLICY read_all ON app.social_feed_posts FOR SELECT USING (true);
CREATE TABLE app.consent_audit_log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), user_id uuid NOT NULL, written_by text NOT NULL);
CREATE TABLE app.cohorts (id uuid PRIMARY KEY, status text);
INSERT INTO app.cohorts VALUES (test.id(20), 'undead');
GRANT SELECT ON app.cohorts TO authenticated;
CREATE VIEW app.communities AS SELECT 1 AS id;

CREATE TABLE test.plan AS SELECT * FROM community_core.plan_module('founders', 'app');
SELECT test.equal(string_agg(concat_ws(' ', kind, relation, name), ', ' ORDER BY kind, relation), 'constraint cohorts cohorts_status_check, '
    'constraint social_feed_posts social_feed_posts_author_id_fkey, not null cohorts name, table communities') FROM test.plan WHERE effect = 'stop';
SELECT test.fails($$SELECT community_core.install_module('founders', 'app')$$, '42809', '(?q)' || string_agg(detail, '; '))
FROM test.plan WHERE effect = 'stop';

DROP VIEW app.communities;
DELETE FROM app.cohorts;
DELETE FROM app.social_feed_posts WHERE id = test.id(11);
TRUNCATE test.plan;
INSERT INTO test.plan SELECT * FROM community_core.plan_module('founders', 'app');
SELECT test.holds(EXISTS (SELECT FROM test.plan WHERE concat_ws(' ', effect, relation, name) = wanted), wanted) FROM unnest(ARRAY[
    'overwrite social_feed_posts reaction_count', 'warn social_feed_posts read_all', 'warn consent_audit_log written_by', 'warn cohorts',
    'warn social_feed_posts social_feed_posts_author_id_fkey', 'add social_feed_posts is_public', 'add founder_messages']) AS wanted;
\set said `psql -qXAt -c "SELECT community_core.install_module('founders', 'app')" 2>&1`
SELECT test.holds(:'said' !~ 'ERROR', :'said');
SELECT test.holds(strpos(:'said', 'WARNING:  ' || detail) > 0, detail) FROM test.plan WHERE effect IN ('warn', 'overwrite');
SELECT test.equal(value, 'off') FROM community_core.options('app.social_feed_posts') WHERE name = 'module_access';
SELECT community_core.set_option('app.social_feed_posts', 'module_access', 'on');
SELECT test.equal(count(*), 0) FROM community_core.plan_module('founders', 'app');

SELECT test.equal(string_agg(object, ', '), 'read_all ON app.social_feed_posts, select_as_before ON app.cohorts')
FROM community_core.status() WHERE check_name = 'policy';
DROP POLICY select_as_before ON app.cohorts;
ALTER POLICY read_all ON app.social_feed_posts RENAME TO read_all_on_purpose;
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'policy';

-- release: 0.9.0
-- Release 0.9.0 has adopted closed tables with rows. Some decide who has access, and the secrets of
-- others have moved to tables that members read. Also, a founder has deleted her profile.
\set modules forum,founders
\ir ../../support/fewer_modules.sql
\ir ../../support/hints.sql
CREATE TABLE test.closed AS SELECT * FROM (VALUES
    ('founders', 'cohort_members', true, NULL), ('forum', 'community_resources', false, 'resource_files'),
    ('spaces', 'events', true, 'event_access'), ('spaces', 'workshop_sessions', false, 'workshop_session_links')
) AS t (schema, relation, is_authorizing, store) WHERE to_regnamespace(schema) IS NOT NULL;
SELECT format('ALTER TABLE %I.%I ADD revoked_at timestamptz', schema, relation) FROM test.closed \gexec
UPDATE community_state.module m SET adopted = ARRAY(SELECT relation FROM test.closed c WHERE c.schema = m.schema);
INSERT INTO community_state.module_object
SELECT schema, 'before', ordinal, kind, relation, name, definition FROM community_state.module_object JOIN test.closed USING (schema, relation)
WHERE origin = 'module' AND kind IN ('table', 'column');
INSERT INTO community_state.module_object SELECT schema, 'before', 90000 + row_number() OVER (), 'access', relation, 'withheld', 'policy' FROM test.closed;
WITH withheld AS (
    DELETE FROM community_state.module_object
    WHERE origin = 'module' AND kind IN ('policy', 'grant', 'function grant') AND name !~ 'service_role'
      AND ((schema, relation) IN (SELECT schema, relation FROM test.closed) OR schema = 'forum' AND relation ~ '^(download_resource|search_resources)\('
           -- The log of a closed table has no policy for app roles either.
           OR (schema, relation, kind) = ('spaces', 'audit_logs', 'policy'))
    RETURNING *)
SELECT CASE kind WHEN 'policy' THEN format('DROP POLICY %I ON %I.%I', name, schema, relation)
       ELSE format('REVOKE ALL ON %s %I.%s FROM anon, authenticated', CASE kind WHEN 'grant' THEN 'TABLE' ELSE 'FUNCTION' END, schema, relation) END
FROM withheld \gexec

-- Person 901 has deleted her profile. The post of 902 is older than the module, and 903 has written nothing.
INSERT INTO auth.users (id, raw_user_meta_data) SELECT test.id(n), '{"full_name": "Ada"}' FROM generate_series(901, 903) n;
INSERT INTO founders.social_feed_posts (author_id, content, created_at)
SELECT test.id(n), 'Hello', installed_at + age::interval FROM community_state.module, (VALUES (901, '1 s'), (902, '-1 s')) AS post (n, age)
WHERE schema = 'founders';
DELETE FROM founders.community_profiles WHERE user_id IN (test.id(901), test.id(902));

CREATE VIEW test.secret_policies AS
SELECT policyname FROM pg_policies JOIN test.closed ON (schemaname, tablename) = (schema, store) WHERE roles <> '{service_role}';
SELECT test.holds(count(*) > 0, 'the old release has policies on the moved secrets') FROM test.secret_policies;
\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' !~ 'ERROR', :'said');
SELECT test.equal(:'said' ~ format('WARNING:  table %s.%s decides[^\n]*revoked_at[^\n]*same migration', schema, relation), is_authorizing, :'said')
FROM test.closed;
CALL community_core.catch_up();
SELECT test.equal(array_agg(display_name ORDER BY user_id), '{NULL, Ada, Ada}')
FROM founders.member_names WHERE user_id BETWEEN test.id(901) AND test.id(903);

SELECT test.equal(string_agg(policyname, ', '), NULL) FROM test.secret_policies;

CREATE VIEW test.warnings AS SELECT object, hint FROM community_core.status() WHERE check_name = 'module_access' AND level <> 'ok';
SELECT test.equal(count(*), test.short_or_long(1, 2), 'warnings') FROM test.warnings WHERE hint ~ 'trusted';
SELECT test.offered(hint, 1) FROM test.warnings WHERE hint ~ 'trusted' \gexec
SELECT test.equal(count(*), 0, 'warnings after the confirmation') FROM test.warnings WHERE hint ~ 'trusted';
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

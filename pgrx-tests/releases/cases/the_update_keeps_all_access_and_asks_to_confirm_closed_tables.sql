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

CREATE VIEW test.access AS
SELECT concat_ws(' ', schemaname, tablename, policyname) AS name FROM pg_policies
UNION ALL SELECT oid::regclass || ' ' || unnest(relacl)::text FROM pg_class
UNION ALL SELECT oid::regprocedure || ' ' || unnest(proacl)::text FROM pg_proc WHERE pronamespace::regnamespace::text <> 'community_core';
-- A rollup replaces this trigger function, on which only its owner has a privilege.
CREATE TABLE test.before AS SELECT * FROM test.access WHERE name !~ '^tenancy.keep_last_purchase_date\(\) (\w+)=X/\1$';
\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' !~ 'ERROR', :'said');
SELECT test.equal(:'said' ~ format('WARNING:  table %s.%s decides[^\n]*revoked_at[^\n]*same migration', schema, relation), is_authorizing, :'said'),
       test.equal(:'said' ~ format('WARNING:  table %s.%s is closed, but[^\n]*%s', schema, relation, store), store IS NOT NULL, :'said')
FROM test.closed;
CALL community_core.catch_up();
SELECT test.equal(array_agg(display_name ORDER BY user_id), '{NULL, Ada, Ada}')
FROM founders.member_names WHERE user_id BETWEEN test.id(901) AND test.id(903);

-- Neither the update, a repair nor a confirmation revokes anything.
CREATE VIEW test.warnings AS SELECT object, hint FROM community_core.status() WHERE check_name = 'module_access' AND detail ~ 'decides|is closed';
SELECT community_core.install_module('forum');
SELECT test.equal(count(*), test.short_or_long(2, 5), 'warnings') FROM test.warnings;
SELECT test.offered(hint, 1) FROM test.warnings WHERE hint ~ 'trusted' \gexec
SELECT test.equal(string_agg(name, ', '), NULL, 'revoked') FROM (TABLE test.before EXCEPT TABLE test.access) t;

-- Opening the table makes the policy the module's again, so closing the table then drops it.
BEGIN;
SELECT substring(hint FROM 'SELECT community_core.set_option[^;]*') FROM test.warnings \gexec
SELECT test.equal(count(*), 0, 'warnings after opening') FROM test.warnings;
SELECT community_core.set_option(format('%I.%I', schema, relation), 'module_access', 'off') FROM test.closed WHERE store IS NOT NULL;
SELECT test.equal(string_agg(policyname, ', '), NULL) FROM pg_policies JOIN test.closed ON (schemaname, tablename) = (schema, store)
WHERE roles <> '{service_role}';
ROLLBACK;
SELECT substring(hint FROM 'DROP POLICY[^*]*') FROM test.warnings \gexec
SELECT test.equal(count(*), 0, 'warnings after dropping') FROM test.warnings;
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

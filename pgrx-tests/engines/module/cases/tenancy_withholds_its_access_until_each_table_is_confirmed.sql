-- modules: none
-- slow
-- organizations has an own column, and organization_invitations lacks expires_at. Both have rows.
-- profiles needs no confirmation, and has a policy that tenancy replaces.
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org'), (test.id(2), 'ben@example.org');
CREATE SCHEMA "My app";
SET search_path = "My app";
CREATE TABLE organizations (id uuid PRIMARY KEY, name text NOT NULL, slug text NOT NULL UNIQUE, "Closed at" timestamptz);
CREATE TABLE organization_invitations (id uuid PRIMARY KEY, organization_id uuid NOT NULL, email text NOT NULL, role text NOT NULL);
CREATE TABLE profiles (id uuid PRIMARY KEY, email text NOT NULL, organization_id uuid, role text NOT NULL);
INSERT INTO organizations VALUES (test.id(10), 'Kiln', 'kiln');
INSERT INTO organization_invitations VALUES (test.id(11), test.id(10), 'ben@example.org', 'admin');
INSERT INTO profiles VALUES (test.id(1), 'ada@example.org', test.id(10), 'admin');
ALTER TABLE profiles ENABLE ROW LEVEL SECURITY;
CREATE VIEW own_profiles AS SELECT organization_id FROM profiles WHERE id = auth.uid();
CREATE POLICY "Users can view profiles in org" ON profiles FOR SELECT USING (organization_id IN (TABLE own_profiles));
GRANT SELECT ON profiles, own_profiles TO authenticated;
GRANT SELECT, UPDATE ON organizations TO authenticated;

-- The plan, the installation and doctor() give the same explanation.
CREATE TABLE test.plan AS SELECT * FROM community_core.plan_module('tenancy', 'My app');
SELECT test.holds(bool_or(effect = 'omit' AND relation = 'revenue'), 'the plan omits the policies of other tables') FROM test.plan;
\set said `psql -qXAt -c "SELECT community_core.install_module('tenancy', 'My app')" 2>&1`
SELECT test.holds(regexp_replace(message, '\s+', ' ', 'g') ~ pattern, pattern || ' in ' || message)
FROM (VALUES (:'said'), ((SELECT string_agg(detail, ' ') FROM test.plan WHERE effect = 'warn')),
             ((SELECT string_agg(line, ' ') FROM community_core.doctor() AS line))) AS messages (message),
     unnest(ARRAY['organizations decides who has access; the module ignores your columns "Closed at"', 'expires_at = now',
                  'future rows are trusted too', $$organizations', 'module_access', 'trusted'$$, $$invitations', 'module_access', 'on'$$]) AS pattern;

CREATE FUNCTION test.withholds(expected boolean, step text) RETURNS void LANGUAGE sql AS $$
    SELECT test.equal(NOT has_function_privilege('authenticated', '"My app".my_invitations()', 'EXECUTE'), expected, 'functions ' || step),
           test.equal(NOT bool_or(tablename = 'revenue' AND 'authenticated' = ANY (roles)), expected, 'policies ' || step),
           test.equal(bool_or(policyname = 'Users can view profiles in org'), expected, 'the replaced policy ' || step),
           test.equal((SELECT string_agg(v::text, ', ') FROM community_core.verify_module() v), NULL, step)
    FROM pg_policies
$$;
SELECT test.withholds(true, 'after the installation');
SELECT test.equal(value, 'off') FROM community_core.options('profiles') WHERE name = 'module_access';
SELECT test.be(1);
UPDATE organizations SET name = 'Kiln and Wheel';
SELECT test.equal((SELECT o.name FROM organizations o, profiles), 'Kiln and Wheel', 'the application keeps its own access');
SELECT test.be('none');
SELECT test.fails($$SELECT community_core.set_option('revenue', 'module_access', 'trusted')$$, '22023', 'its module created the table');
SELECT test.fails($$SELECT community_core.set_option('profiles', 'module_access', 'yes')$$, '22023', 'accepts on, off or trusted');

-- A removal leaves expires_at with its new values, so the second installation must still ask.
SELECT community_core.remove_module('My app');
SELECT community_core.install_module('tenancy', 'My app');
SELECT community_core.set_option('profiles', 'module_access', 'on');
CREATE VIEW test.warnings AS SELECT object, detail, hint FROM community_core.status() WHERE check_name = 'module_access' AND hint ~ 'trusted';
SELECT test.equal(count(*), 2, 'unconfirmed tables'), test.holds(bool_or(detail ~ 'expires_at = now'), 'the reason') FROM test.warnings;

-- In a random order of choices, repairs and upgrades, the module withholds until each table has once been trusted or on.
BEGIN;
SELECT setseed(0.128);
DO $$
DECLARE
    tables CONSTANT text[] := '{organizations, organization_invitations}';
    pending text[] := tables;
    chosen  text;
    action  text;
BEGIN
    FOR step IN 1..test.short_or_long(4, 30) LOOP
        chosen := tables[1 + floor(2 * random())];
        action := ('{off, off, NULL, repair, upgrade, trusted, on}'::text[])[1 + floor(7 * random())];
        IF action = 'repair' THEN
            PERFORM community_core.install_module('tenancy', 'My app');
        ELSIF action = 'upgrade' THEN
            UPDATE community_state.module SET fingerprint = NULL;
            PERFORM test.equal(max(error), NULL) FROM community_core.migrate_modules();
        ELSE
            PERFORM community_core.set_option(chosen::regclass, 'module_access', action);
        END IF;
        IF action IN ('trusted', 'on') THEN
            pending := array_remove(pending, chosen);
        END IF;
        PERFORM test.withholds(pending <> '{}', format('after step %s, %s for %s', step, action, chosen));
    END LOOP;
END $$;
ROLLBACK;

-- The calls of the hints end it. The last one has all its locks before it changes the module.
\ir ../../../support/hints.sql
SELECT test.offered(hint, 2) FROM test.warnings WHERE object ~ 'invitations' \gexec
SELECT test.withholds(true, 'after the first confirmation');
\ir ../../../support/late_locks.sql
BEGIN;
SELECT test.offered(hint, 1) FROM test.warnings \gexec
SELECT test.holds(coalesce(names, '') !~ ' [2-5]', 'late locks that block requests: ' || names) FROM test.late_locks;
COMMIT;
SELECT test.withholds(false, 'after the second confirmation');
SELECT test.equal(value, 'trusted') FROM community_core.options('organizations') WHERE name = 'module_access';
SELECT community_core.set_option('organizations', 'module_access', NULL);
SELECT test.withholds(false, 'after a reset');
SELECT test.equal(count(*), 0, 'unconfirmed tables') FROM test.warnings;

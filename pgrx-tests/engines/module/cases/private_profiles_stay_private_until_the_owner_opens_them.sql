-- modules: none
-- slow
-- Roles belong to the whole server, so this one is rolled back.
BEGIN;
SET client_min_messages = error;
CREATE ROLE case_adopter;
SELECT format('CREATE ROLE %I', role) FROM unnest('{anon,authenticated,service_role}'::text[]) AS role WHERE to_regrole(role) IS NULL \gexec
ALTER DATABASE :"DBNAME" OWNER TO case_adopter;
SET ROLE case_adopter;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
CREATE TABLE profiles (id uuid PRIMARY KEY, display_name text, "phoneNumber" text, is_admin boolean DEFAULT false);
INSERT INTO profiles VALUES (test.id(1), 'Ada', '+14155550101'), (test.id(2), 'Ben', NULL);
ALTER TABLE profiles ENABLE ROW LEVEL SECURITY;
CREATE POLICY mine ON profiles TO authenticated USING (id = auth.uid());
GRANT SELECT, UPDATE (display_name) ON profiles TO authenticated;
CREATE PROCEDURE is_private() LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.be(2);
    PERFORM test.equal(count("phoneNumber"), 0) FROM profiles;
    PERFORM test.fails('UPDATE profiles SET is_admin = true', '42501');
    UPDATE profiles SET display_name = 'Benjamin';
    PERFORM test.holds(FOUND, 'the grant on one column stays');
    PERFORM test.be('anon');
    PERFORM test.fails('TABLE profiles', '42501');
    SET ROLE case_adopter;
END $$;
CREATE VIEW choice AS SELECT value || ' ' || is_set AS state FROM community_core.options('profiles') WHERE name = 'module_access';

CREATE TABLE plan AS SELECT * FROM community_core.plan_module('spaces', 'public', 'spaces');
SELECT test.equal(max(effect), 'omit') FROM plan WHERE name = 'profiles_select_signed_in';
SELECT test.equal(count(*), 1) FROM plan WHERE effect = 'warn' AND detail ~ '"phoneNumber", is_admin.*module_access';
SELECT community_core.install_module('spaces', 'public', 'spaces');
CALL is_private();
SELECT test.equal(max(state), 'off false') FROM choice;
SELECT test.equal(string_agg(level, ' '), 'ok') FROM community_core.status() WHERE check_name IN ('module_access', 'policy', 'grant');
SELECT test.fails($$SELECT community_core.set_option('profiles', 'module_access', 'yes')$$, '22023');
SELECT test.fails($$SELECT community_core.set_option('spaces', 'module_access', 'off')$$, '22023');

REVOKE SELECT ON spaces FROM anon;
GRANT INSERT ON profiles TO authenticated;
SELECT community_core.set_option('profiles', 'module_access', 'on');
SELECT test.holds(NOT has_table_privilege('anon', 'spaces', 'SELECT'), 'a choice is no repair');
SELECT test.equal(max(state), 'on true') FROM choice;
SELECT test.be(2);
SELECT test.equal(count("phoneNumber"), 1) FROM profiles;
SET ROLE case_adopter;
SELECT community_core.set_option('profiles', 'module_access', 'off');
CALL is_private();
SELECT test.holds(has_table_privilege('authenticated', 'profiles', 'INSERT'), 'a later grant of the owner stays');

-- This part has the policy for guests.
SELECT community_core.install_module('spaces', 'public', 'content');
CALL is_private();
SELECT community_core.set_option('profiles', 'module_access', 'on');
SET CONSTRAINTS ALL IMMEDIATE;
SELECT community_core.remove_module('public');
CALL is_private();
ROLLBACK;

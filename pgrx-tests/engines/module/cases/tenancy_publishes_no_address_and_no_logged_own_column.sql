-- modules: none
-- slow
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
CREATE TABLE profiles (id uuid PRIMARY KEY, is_listed boolean);
CREATE TABLE customers (id uuid PRIMARY KEY, margin numeric);
GRANT ALL ON profiles TO anon, authenticated;
\set install 'SELECT community_core.install_module(''tenancy'', ''public'')'
SELECT test.fails(:'install', '42501', 'column email.*role anon');
ALTER TABLE profiles ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON profiles FOR SELECT USING (auth.role() = 'authenticated');
SELECT test.fails(:'install', '42501', 'column email.*role authenticated');
INSERT INTO profiles VALUES (test.id(1), true);
ALTER POLICY visible ON profiles USING (is_listed OR id = auth.uid());
SELECT test.fails(:'install', '42501', 'column email.*role anon');

-- Grants on single columns leave the new one out, until the module grants the whole table.
REVOKE ALL ON profiles FROM anon, authenticated;
GRANT SELECT (id, is_listed) ON profiles TO anon, authenticated;
:install;
SELECT test.fails($$SELECT community_core.set_option('profiles', 'module_access', 'on')$$, '42501', 'column email');
GRANT SELECT ON profiles TO anon;
SELECT test.equal(max(level), 'warn') FROM community_core.status() WHERE check_name = 'open_addresses';
ALTER POLICY visible ON profiles USING (id = auth.uid());
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'open_addresses';

-- The log has every column of customers.
SELECT test.be(1);
SELECT test.fails($$SELECT create_organization('Acme', 'acme')$$, '42501');
RESET ROLE;
SELECT create_organization('Acme', 'acme');
INSERT INTO customers (organization_id, name, status, margin) SELECT id, 'Globex', 'active', 40 FROM organizations;
SELECT test.be(1);
SELECT test.equal(count(*), 0) FROM audit_logs;
RESET ROLE;
SELECT community_core.set_option('customers', 'module_access', 'on');
SELECT test.be(1);
SELECT test.equal(max(new_data ->> 'margin'), '40') FROM audit_logs;
RESET ROLE;

DROP EXTENSION community_core CASCADE;
CREATE EXTENSION community_core;
:install;
SELECT test.equal(string_agg(DISTINCT tablename, ' '), 'customers', 'the choices outlast the extension')
FROM pg_policies WHERE tablename IN ('customers', 'profiles') AND roles = '{authenticated}';

-- modules: none
-- slow
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY, email text);
CREATE FUNCTION auth.uid() RETURNS uuid LANGUAGE sql RETURN NULL::uuid;
SELECT test.fails($$SELECT community_core.install_module('linkup')$$, '55000', 'lacks function auth.jwt\(\).*lacks function auth.role\(\)');
SELECT test.equal(string_agg(name, ' '), 'auth.jwt()') FROM community_core.plan_module('forum') WHERE effect = 'stop';
SELECT test.equal(community_core.install_module('founders'), 'founders');

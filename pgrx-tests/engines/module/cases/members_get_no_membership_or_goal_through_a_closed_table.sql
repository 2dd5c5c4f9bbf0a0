-- modules: none
-- slow
-- Three modules adopt a table that has the application's own column is_paid.
\ir ../writers.sql
SET client_min_messages = error;
SELECT format('CREATE SCHEMA %I', schema) FROM test.writers \gexec
CREATE TABLE forum.profiles (id uuid PRIMARY KEY, current_goal_id uuid, is_paid boolean);
CREATE TABLE spaces.space_members (space_id uuid, profile_id uuid, is_paid boolean);
CREATE TABLE tenancy.organization_members (id uuid PRIMARY KEY, is_paid boolean);
-- Closing this table withholds tenancy's set_member_role, but not that of spaces.
CREATE TABLE spaces.profiles (id uuid PRIMARY KEY, phone text);

SELECT test.holds(bool_or(detail ~ 'cannot call complete_goal.*other functions and triggers can still write'))
FROM community_core.plan_module('forum') WHERE effect = 'warn';
SELECT community_core.install_module(schema, part => CASE schema WHEN 'spaces' THEN 'spaces' END) FROM test.writers;
CREATE TABLE test.while_closed AS
SELECT *, test.callable(schema) AS of_members, test.callable(schema, 'service_role') AS of_server FROM test.writers;
SELECT test.equal(string_agg(object, ' ' ORDER BY object), 'spaces.space_members tenancy.organization_members', 'only confirmations are due')
FROM community_core.status()
WHERE check_name IN ('grant', 'module_access', 'rules') AND level <> 'ok';

SELECT community_core.set_option(schema || '.' || relation, 'module_access', 'on') FROM test.writers;
SELECT test.equal(ARRAY(SELECT unnest(test.callable(schema)) EXCEPT SELECT unnest(of_members) ORDER BY 1), functions),
       test.equal(test.callable(schema, 'service_role'), of_server)
FROM test.while_closed;
SELECT community_core.set_option(schema || '.' || relation, 'module_access', 'off') FROM test.writers;
SELECT test.equal(test.callable(schema), of_members) FROM test.while_closed;

-- Here the module itself adds current_goal_id. The second call is a repair, which finds the column.
CREATE SCHEMA board;
CREATE TABLE board.profiles (id uuid PRIMARY KEY, phone text);
SELECT community_core.install_module('forum', 'board') FROM generate_series(1, 2);
SELECT test.holds(test.callable('board') @> functions) FROM test.writers WHERE schema = 'forum';
